package io.quorate.health.findings;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.copy.CopySource;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.copy.PendingCopy.Phase;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** The findings for a server that a copy or a rewind is changing, or has failed to change. */
final class CopyFindings {

    /** A running copy causes or resolves these. A new server is the primary of a cluster of its own. */
    private static final Set<FindingCode> EXPECTED_DURING_COPY = EnumSet.of(
            FindingCode.PRIMARY_UNREACHABLE,
            FindingCode.FAILOVER_BLOCKED,
            FindingCode.SERVER_UNREACHABLE,
            FindingCode.REPLICATION_STOPPED,
            FindingCode.SERVER_LEFT_BEHIND,
            FindingCode.SERVER_REPLACED,
            FindingCode.ERRANT_TRANSACTIONS,
            FindingCode.UNACKNOWLEDGED_TRANSACTIONS);

    private CopyFindings() {}

    /** Adds the cluster's copies to its findings, in place of the findings that a running copy explains. */
    static void addTo(List<DraftFinding> findings, ClusterFacts facts) {
        servers(facts)
                .forEach(server ->
                        server.record().get(PendingCopy.class).ifPresent(copy -> add(findings, facts, server, copy)));
    }

    /**
     * Reports the copies and rewinds whose primary was replaced by a server without their data. No diagnosis shows that, because a
     * recipient belongs to no topology of that primary until it is attached.
     */
    static List<DraftFinding> ofReplacedPrimaries(ClusterFacts facts, Function<InstanceKey, Optional<Member>> fleet) {
        List<DraftFinding> findings = new ArrayList<>();
        for (Member server :
                servers(facts).filter(server -> !server.isReplica()).toList()) {
            server.record()
                    .get(PendingCopy.class)
                    .flatMap(copy -> fleet.apply(copy.request().below())
                            .filter(primary ->
                                    !facts.statuses().isFenced(primary.key()) && hasLostDataOf(primary, server, copy)))
                    .ifPresent(primary -> findings.add(facts.finding(
                            FindingCode.PRIMARY_IDENTITY_CHANGED,
                            server,
                            "The server at " + primary.key() + " lacks transactions that the primary at that address"
                                    + " had, and that " + server.key() + " holds",
                            Actions.showServer("Do not erase " + server.key()
                                    + ", which may hold the only copy of the data. Restore the data of "
                                    + primary.key() + ", or use " + server.key() + " as the primary."))));
        }
        return findings;
    }

    private static boolean hasLostDataOf(Member primary, Member recipient, PendingCopy copy) {
        if (!primary.isLastCheckValid()
                || primary.isReplica()
                || primary.record().has(PendingCopy.class)) {
            return false;
        }
        // An earlier probe of the same server may lack transactions that it has written since.
        return copy.request()
                .source()
                .filter(source -> !source.isSameServer(primary))
                .flatMap(source -> sharedGtids(source, recipient, copy))
                .map(shared -> primary.instance()
                        .flatMap(Instance::executedGtids)
                        .map(shared::subtract)
                        .orElse(shared))
                .filter(missing -> !missing.isEmpty())
                .isPresent();
    }

    /** Transactions of the recipient that its future source is known to have had. */
    private static Optional<GtidSet> sharedGtids(CopySource source, Member recipient, PendingCopy copy) {
        return copy.isRewind()
                ? Optional.of(copy.baseline().gtids())
                : recipient
                        .instance()
                        .flatMap(Instance::executedGtids)
                        .map(held -> UnreplicatedTransactions.writtenBy(held, source.serverUuid(), source.serverId()));
    }

    private static Stream<Member> servers(ClusterFacts facts) {
        return Stream.concat(
                facts.topology().members().stream().filter(server -> !facts.isLeftBehind(server.key())),
                facts.leftBehind().stream().map(server -> server.member()));
    }

    private static void add(List<DraftFinding> findings, ClusterFacts facts, Member server, PendingCopy copy) {
        InstanceKey key = server.key();
        DraftFinding finding;
        if (copy.phase() == Phase.FAILED) {
            finding = facts.finding(
                    FindingCode.COPY_FAILED,
                    server,
                    copy.describe(key),
                    Actions.showServer("Read the error in the tag " + PendingCopy.TAG + ", fix its cause, and "
                            + (copy.isRewind() ? "repeat rejoin --rewind or " : "") + "rebuild the server."));
        } else {
            // Without the operation's lock, the copy may be waiting for an operator to solve the other findings.
            if (server.annotations().isInMaintenanceAt(facts.now())
                    && facts.topology().replicasOf(key).isEmpty()) {
                findings.removeIf(other ->
                        other.server().equals(Optional.of(key)) && EXPECTED_DURING_COPY.contains(other.code()));
                if (facts.cluster().size() == 1) {
                    findings.removeIf(other -> other.code() == FindingCode.FAILOVER_NOT_READY);
                }
            }
            finding = facts.finding(
                    FindingCode.COPY_RUNNING,
                    server,
                    copy.describe(key),
                    Actions.showServer(
                            "Wait until it ends. If it makes no progress, check the server and its source."));
        }
        findings.add(finding.withSince(Optional.of(copy.request().startedAt())));
    }
}
