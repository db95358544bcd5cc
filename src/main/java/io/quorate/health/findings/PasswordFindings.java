package io.quorate.health.findings;

import io.quorate.model.Member;
import io.quorate.model.StalePasswords;
import io.quorate.model.findings.FindingAction.Kind;
import io.quorate.model.findings.FindingCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Reports the passwords that would fail at the next login, and unfinished rotations. */
final class PasswordFindings {

    private PasswordFindings() {}

    static List<DraftFinding> evaluate(ClusterFacts facts) {
        List<DraftFinding> findings = new ArrayList<>();
        serversWith(facts, StalePasswords::isMonitoringStale)
                .ifPresent(
                        servers -> findings.add(
                                facts.finding(
                                        FindingCode.MONITORING_PASSWORD_STALE,
                                        "Quorate's password is not its account's password on " + servers
                                                + ", so only open connections work and a failover would fail",
                                        Actions.instruction(
                                                Kind.NONE,
                                                "Run quorate rotate-password monitoring. Or give the servers one password, set it as MySQLTopologyPassword, and reload the nodes."))));
        Optional<String> refusingServers = serversWith(facts, StalePasswords::isReplicationStale);
        if (refusingServers.isPresent()) {
            // The advice for a channel needs a configured password that works.
            findings.add(
                    facts.finding(
                            FindingCode.REPLICATION_PASSWORD_STALE,
                            "ReplicationPassword is not the replication account's password on " + refusingServers.get()
                                    + ", so replicas could not reconnect after a failover",
                            Actions.instruction(
                                    Kind.NONE,
                                    "Run quorate rotate-password replication. Or give the servers one password, set it as ReplicationPassword, and reload the nodes.")));
        } else {
            facts.topology().members().stream()
                    .filter(member -> hasStaleChannel(facts, member))
                    .forEach(replica -> findings.add(ofChannel(facts, replica)));
        }
        facts.topology()
                .primary()
                .flatMap(PasswordFindings::stalePasswords)
                .map(StalePasswords::usersWithTwo)
                .filter(users -> !users.isEmpty())
                .ifPresent(
                        users -> findings.add(
                                facts.finding(
                                        FindingCode.PASSWORD_ROTATION_UNFINISHED,
                                        "A password rotation is unfinished: the primary accepts two passwords for "
                                                + String.join(" and ", users),
                                        Actions.instruction(
                                                Kind.NONE,
                                                "Run quorate rotate-password again to complete it, or add --cancel. If you added the password yourself, remove the one that is not in use."))));
        return findings;
    }

    private static Optional<StalePasswords> stalePasswords(Member server) {
        return server.instance()
                .filter(instance -> server.isLastCheckValid())
                .flatMap(instance -> instance.impairments().stalePasswords());
    }

    private static Optional<String> serversWith(ClusterFacts facts, Predicate<StalePasswords> isStale) {
        return Optional.of(facts.topology().members().stream()
                        .filter(server -> stalePasswords(server).filter(isStale).isPresent())
                        .map(server -> server.key().toString())
                        .collect(Collectors.joining(", ")))
                .filter(servers -> !servers.isEmpty());
    }

    /** A source outside the cluster may have another password for the same user name. */
    private static boolean hasStaleChannel(ClusterFacts facts, Member replica) {
        return stalePasswords(replica)
                        .flatMap(stale -> replica.channel()
                                .filter(channel -> stale.channels().contains(channel.name())))
                        .isPresent()
                && facts.topology()
                        .sourceOf(replica.key())
                        .flatMap(Member::instance)
                        .isPresent();
    }

    private static DraftFinding ofChannel(ClusterFacts facts, Member replica) {
        String advice = "Store the password of ReplicationUser and ReplicationPassword in the channel.";
        return facts.finding(
                FindingCode.REPLICATION_PASSWORD_STALE,
                replica,
                "The channel of " + replica.key()
                        + " stores a password that the replication account no longer has, so it could not reconnect",
                replica.observation().multiSource().isPresent()
                        ? Actions.command(
                                Kind.NONE,
                                advice,
                                "set-replication-password",
                                replica.key(),
                                replica.channel().orElseThrow().source())
                        : Actions.command(Kind.NONE, advice, "set-replication-password", replica.key()));
    }
}
