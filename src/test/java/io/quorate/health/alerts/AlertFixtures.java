package io.quorate.health.alerts;

import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import io.quorate.model.alerts.Alert;
import io.quorate.model.alerts.AlertSettings;
import io.quorate.model.alerts.Receiver;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingAction;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.model.findings.FindingsReport;
import io.quorate.model.findings.FindingsReport.ClusterFindings;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Receivers, findings and alerts for tests. */
public final class AlertFixtures {

    public static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    public static final int DELAY_SECONDS = 5;
    public static final int RESOLVE_DELAY_SECONDS = 8;
    public static final InstanceKey DB1 = new InstanceKey("db1", 3306);

    /** For receivers to which nothing is sent. */
    private static final Secret UNUSED_URL = Secret.of("http://127.0.0.1/unused");

    public static final Receiver.Target SLACK = new Receiver.Slack(UNUSED_URL);
    public static final Receiver.Target PAGERDUTY = new Receiver.PagerDuty(UNUSED_URL, Secret.of("key"));
    public static final Receiver.Target ALERTMANAGER =
            new Receiver.Alertmanager(UNUSED_URL, Optional.empty(), Secret.NONE);

    private AlertFixtures() {}

    public static Receiver receiver(String name, Receiver.Target target) {
        return receiver(name, target, new Receiver.Route(FindingSeverity.INFO, List.of("*"), true, true));
    }

    public static Receiver receiver(String name, Receiver.Target target, Receiver.Route route) {
        return new Receiver(name, target, route, Duration.ofSeconds(60), Optional.empty());
    }

    public static AlertSettings settings(Receiver... receivers) {
        return new AlertSettings(
                List.of(receivers),
                Duration.ofSeconds(DELAY_SECONDS),
                Duration.ofSeconds(RESOLVE_DELAY_SECONDS),
                "prod",
                Optional.of("https://quorate.example.com"));
    }

    /** A finding of the cluster {@code shop}. */
    public static Finding finding(String id, FindingSeverity severity) {
        return finding(id, id, severity, Optional.of("shop"), false);
    }

    public static Finding finding(
            String id, String code, FindingSeverity severity, Optional<String> cluster, boolean isSilenced) {
        return new Finding(
                id,
                code,
                severity,
                cluster,
                cluster.map(alias -> DB1),
                "Message of " + code + ".",
                START,
                isSilenced,
                new FindingAction(FindingAction.Kind.NONE, "Look.", Optional.empty(), Optional.empty()));
    }

    public static Finding noQuorum() {
        return finding("no_quorum:service", "no_quorum", FindingSeverity.CRITICAL, Optional.empty(), false);
    }

    public static FindingsReport report(boolean isComplete, List<Finding> findings) {
        return new FindingsReport(
                START,
                isComplete,
                findings.stream().filter(finding -> finding.cluster().isEmpty()).toList(),
                findings.stream()
                        .flatMap(finding -> finding.cluster().stream()
                                .map(alias -> new ClusterFindings(alias + "-db:3306", alias, List.of(finding))))
                        .toList());
    }

    public static Alert alert(String id, String message) {
        return new Alert(
                id,
                "failover_blocked",
                FindingSeverity.CRITICAL,
                "db1:3306",
                "shop",
                "db1:3306",
                message,
                "Acknowledge the earlier failover.",
                "quorate-client ack-cluster-recoveries shop",
                START);
    }
}
