package io.quorate.model.alerts;

import io.quorate.model.findings.FindingCode;
import io.quorate.model.findings.FindingSeverity;
import java.nio.charset.StandardCharsets;
import java.time.Instant;

/**
 * What a receiver is told about one finding or recovery. The component names are part of the stored format.
 *
 * @param id identifies the incident, and is the same on every node
 * @param clusterName the cluster's name when the alert was raised; empty for an alert about Quorate itself
 * @param cluster the cluster's alias, or its name if it has no alias; empty for an alert about Quorate itself
 * @param server {@code host:port}; empty if the alert concerns no single server
 * @param action what the operator should do; may be empty
 * @param command the command that performs the action; may be empty
 */
public record Alert(
        String id,
        String code,
        FindingSeverity severity,
        String clusterName,
        String cluster,
        String server,
        String message,
        String action,
        String command,
        Instant since) {

    private static final int MAX_MESSAGE_LENGTH = 2_000;

    public Alert {
        // A message can quote a server's error. Replace unpaired surrogates now, because storing would replace them,
        // and
        // the stored alert would then never equal the leader's.
        message = new String(
                message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH))
                        .getBytes(StandardCharsets.UTF_8),
                StandardCharsets.UTF_8);
    }

    /** Whether the alert is about Quorate itself rather than a replication cluster. */
    public boolean isAboutService() {
        return clusterName.isEmpty();
    }

    public boolean is(FindingCode kind) {
        return code.equals(kind.apiName());
    }

    public Alert withSeverity(FindingSeverity newSeverity) {
        return new Alert(id, code, newSeverity, clusterName, cluster, server, message, action, command, since);
    }

    /** Takes the description of a later stage of the same incident, and keeps all that identifies the alert. */
    public Alert withDescriptionOf(Alert later) {
        return new Alert(
                id,
                later.code,
                severity,
                clusterName,
                cluster,
                server,
                later.message,
                later.action,
                later.command,
                since);
    }
}
