package io.quorate.model.alerts;

import io.quorate.model.Secret;
import io.quorate.model.findings.FindingSeverity;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * One entry of {@code AlertReceivers}.
 *
 * @param timeout limits one attempt to deliver
 * @param caFile the CA certificates to trust; empty for the JDK's trust store
 */
public record Receiver(String name, Target target, Route route, Duration timeout, Optional<String> caFile) {

    /**
     * Selects the alerts that a receiver gets.
     *
     * @param clusters entries of a {@link io.quorate.model.ClusterFilter}
     * @param includesService whether the receiver gets findings about Quorate itself
     */
    public record Route(
            FindingSeverity minSeverity, List<String> clusters, boolean includesService, boolean includesRecoveries) {

        public Route {
            clusters = List.copyOf(clusters);
        }
    }

    /** Where a receiver is, and how to authenticate to it. */
    public sealed interface Target {
        ReceiverType type();
    }

    public record Slack(Secret url) implements Target {
        @Override
        public ReceiverType type() {
            return ReceiverType.SLACK;
        }
    }

    public record PagerDuty(Secret url, Secret routingKey) implements Target {
        @Override
        public ReceiverType type() {
            return ReceiverType.PAGERDUTY;
        }
    }

    /**
     * An Alertmanager.
     *
     * @param url the base URL, without {@code /api/v2/alerts}
     * @param token a bearer token; may be empty
     */
    public record Alertmanager(Secret url, Optional<Login> login, Secret token) implements Target {
        @Override
        public ReceiverType type() {
            return ReceiverType.ALERTMANAGER;
        }
    }

    public record Email(String host, int port, MailTls tls, Optional<Login> login, String from, List<String> to)
            implements Target {

        public Email {
            to = List.copyOf(to);
        }

        @Override
        public ReceiverType type() {
            return ReceiverType.EMAIL;
        }
    }

    public record Login(String user, Secret password) {}

    /** How a connection to a mail server is encrypted. */
    public enum MailTls {
        STARTTLS,
        IMPLICIT,
        NONE
    }

    public ReceiverType type() {
        return target.type();
    }
}
