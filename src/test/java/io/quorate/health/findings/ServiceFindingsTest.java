package io.quorate.health.findings;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.model.Topologies;
import io.quorate.model.alerts.ReceiverStatus;
import io.quorate.model.alerts.ReceiverType;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingAction;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.model.findings.FindingsReport;
import io.quorate.model.nodes.HealthProblem;
import io.quorate.model.nodes.HealthProblem.Code;
import io.quorate.model.nodes.MemberHealth;
import io.quorate.model.nodes.NodesReport;
import io.quorate.model.nodes.ServiceHealth;
import io.quorate.service.api.v2.PendingFailoverDocument;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ServiceFindingsTest {

    private final TestFleet fleet = new TestFleet();

    private FindingsReport report() {
        return fleet.ports.findings().report();
    }

    private List<String> codes() {
        return report().service().stream().map(Finding::code).toList();
    }

    /** {@code n1} is this node and the leader. */
    private static MemberHealth node(String id, boolean isActive, Code... problems) {
        return new MemberHealth(
                id,
                id.equals("n1"),
                id.equals("n1"),
                true,
                isActive,
                Optional.of(Stream.of(problems)
                        .map(code -> new HealthProblem(code, ""))
                        .toList()));
    }

    private void setNodes(MemberHealth... nodes) {
        fleet.health = new ServiceHealth(List.of(nodes), true);
    }

    @Test
    void withoutAQuorumNeitherTheServiceNorAClusterIsOk() {
        fleet.loseQuorum();

        assertThat(codes()).containsExactly("no_quorum");
        assertThat(report().severity()).isEqualTo(FindingSeverity.CRITICAL);
        assertThat(report().isComplete()).isFalse();
        assertThat(report().clusters().get(0).severity()).isEqualTo(FindingSeverity.INFO);
    }

    @Test
    void aFailoverWithoutAQuorumIsBlockedAndNotPending() {
        fleet.loseQuorum();
        fleet.apply(new RecoveryChange.SetRecoveriesDisabled(true));
        fleet.observe(TestFleet.DEAD_PRIMARY);

        Finding worst = report().clusters().get(0).findings().get(0);
        assertThat(worst.code()).isEqualTo("failover_blocked");
        assertThat(worst.action().kind()).isEqualTo(FindingAction.Kind.SHOW_NODES);
        assertThat(PendingFailoverDocument.listOf(report())).isEmpty();
    }

    @Test
    void aLeaderThatHasLostItsMajorityHasNoQuorum() {
        setNodes(node("n1", true), node("n2", true), node("n3", false));
        assertThat(codes()).containsExactly("node_unreachable");
        assertThat(report().isComplete()).isTrue();

        setNodes(node("n1", true), node("n2", false), node("n3", false));
        assertThat(codes()).containsExactly("no_quorum");
    }

    @Test
    void aFailedCheckIsCriticalOnlyIfItPreventsFailovers() {
        setNodes(node("n1", true, Code.CLOCK_SKEW), node("n2", true, Code.HOOKS_CANNOT_START), node("n3", true));
        assertThat(codes()).containsExactly("node_unhealthy", "node_unhealthy");
        assertThat(report().severity()).isEqualTo(FindingSeverity.WARNING);

        setNodes(node("n1", true, Code.HOOKS_CANNOT_START), node("n2", true), node("n3", true));
        assertThat(report().severity()).isEqualTo(FindingSeverity.CRITICAL);
    }

    @Test
    @Resolves(FindingCode.NODE_STARTING)
    void aNodeIsStartingUntilItHasProbedEveryKnownServerOnce() {
        fleet.startedAt = fleet.now();
        fleet.apply(new FleetChange.Discover(new TreeSet<>(List.of(Topologies.key("db4")))));
        assertThat(codes()).containsExactly("node_starting");
        assertThat(report().isComplete()).isFalse();

        fleet.observe(TestFleet.HEALTHY + "\n+ db4");
        assertThat(codes()).isEmpty();
        fleet.apply(new FleetChange.Discover(new TreeSet<>(List.of(Topologies.key("db5")))));
        assertThat(report().isComplete()).isTrue();
    }

    @Test
    void onlyAReceiverThatFailsIsReported() {
        Instant failingSince = fleet.now().minusSeconds(90);
        List<ReceiverStatus> receivers = List.of(
                new ReceiverStatus("chat", ReceiverType.SLACK, 0, 1, 3, Optional.empty()),
                new ReceiverStatus(
                        "mail",
                        ReceiverType.EMAIL,
                        1,
                        0,
                        3,
                        Optional.of(new ReceiverStatus.Failure(failingSince, "refused"))));

        assertThat(ServiceRules.evaluate(new ServiceRules.ServiceFacts(
                        fleet.ports.readModel().node(),
                        fleet.health,
                        NodesReport.NONE,
                        receivers,
                        List.of(),
                        true,
                        false,
                        true,
                        false)))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.code()).isEqualTo(FindingCode.ALERT_DELIVERY_FAILED);
                    assertThat(finding.subject()).isEqualTo("mail");
                    assertThat(finding.since()).contains(failingSince);
                });
    }

    @Test
    void disabledRecoveriesAreReportedOnceAndNotForEachCluster() {
        fleet.apply(new RecoveryChange.SetRecoveriesDisabled(true));

        assertThat(report().all()).extracting(Finding::code).containsExactly("recoveries_disabled");
    }

    @Test
    void aFollowersCertificateIsOneIncidentThatBecomesCritical() {
        setNodes(node("n1", true), node("n2", true, Code.CERTIFICATE_EXPIRING), node("n3", true));
        assertThat(codes()).containsExactly("certificate_expiring");
        assertThat(report().severity()).isEqualTo(FindingSeverity.WARNING);
        String id = report().service().get(0).id();

        setNodes(node("n1", true), node("n2", true, Code.CERTIFICATE_CRITICAL), node("n3", true));
        assertThat(report().service()).extracting(Finding::id).containsExactly(id);
        assertThat(report().severity()).isEqualTo(FindingSeverity.CRITICAL);
    }

    @Test
    void aTokenThatSeveralNodesReceiveIsOneFinding() {
        setNodes(node("n1", true), node("n2", true, Code.TOKEN_EXPIRING), node("n3", true, Code.TOKEN_EXPIRING));

        assertThat(codes()).containsExactly("token_expiring");
    }

    @Test
    void nodesWithoutALoginAreOneWarning() {
        setNodes(node("n1", true), node("n2", true, Code.NO_AUTHENTICATION), node("n3", true, Code.NO_AUTHENTICATION));

        assertThat(codes()).containsExactly("no_authentication");
        assertThat(report().severity()).isEqualTo(FindingSeverity.WARNING);
    }

    @Test
    void eachFailedReloadIsAFindingAndDifferingSettingsAreOne() {
        setNodes(
                node("n1", true, Code.SETTINGS_DIFFER),
                node("n2", true, Code.RELOAD_FAILED, Code.SETTINGS_DIFFER),
                node("n3", true, Code.RELOAD_FAILED));

        assertThat(codes()).containsExactlyInAnyOrder("reload_failed", "reload_failed", "settings_differ");
        assertThat(report().severity()).isEqualTo(FindingSeverity.WARNING);
    }
}
