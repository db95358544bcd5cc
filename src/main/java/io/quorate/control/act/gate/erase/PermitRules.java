package io.quorate.control.act.gate.erase;

import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.ServerGrant;
import io.quorate.model.ThreadState;
import io.quorate.model.copy.CopySource;
import io.quorate.model.copy.ErasePermit;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The checks of the {@link ErasureGate} that the servers are still what the request covers. */
record PermitRules(
        Erasure erasure,
        Optional<ErasePermit> permit,
        Optional<CopySource> source,
        ErasureFacts planned,
        ErasureFacts facts) {

    private static final String REMEDY = "check that it is the right server, then repeat the command";

    /** A server reports its uptime in whole seconds. */
    private static final Duration UPTIME_PRECISION = Duration.ofSeconds(1);

    Optional<Refusal> checkSameServer() {
        if (permit.isEmpty()) {
            return refuse("the interrupted copy does not record which server it may erase");
        }
        Instance server = facts.server();
        if (erasure.isRewind()
                && permit.get().isFor(server)
                && !CopySource.of(planned.member()).isSameServer(facts.member())) {
            // The next attempt reads whether this process has the undone rows.
            return Optional.of(
                    Refusal.of(RefusalCode.TOPOLOGY_CHANGED, server.key() + " has restarted or been replaced"));
        }
        // A hook that restores a backup may give MySQL a new UUID.
        return permit.get().isFor(server) || (permit.get().serverId() == server.serverId() && holdsFinishedCopy())
                ? Optional.empty()
                : refuse("another server now answers at " + server.key() + ": it has "
                        + ErasePermit.of(server).describeIdentity() + " instead of "
                        + permit.get().describeIdentity());
    }

    Optional<Refusal> checkSameGtids() {
        return permit.filter(given -> !erasure.isPurge() && !given.hasGtidsOf(facts.server()))
                .filter(given -> !hasOnlyAppliedRelayLogs(given) && !wasEmptied() && !holdsFinishedCopy())
                .flatMap(given -> refuse(erasure.server() + " has changed since the request: it has "
                        + ErasePermit.of(facts.server()).describeGtids() + " instead of " + given.describeGtids()));
    }

    /** After a failover, the successor takes the source's place. */
    Optional<Refusal> checkSameSource() {
        Member current = facts.source()
                .flatMap(found -> facts.context().member(found.key()))
                .orElse(null);
        if (source.isEmpty() || current == null) {
            return Optional.empty();
        }
        boolean isSuccessor = erasure.earlierAttempt()
                .filter(copy -> !copy.request().below().equals(current.key()))
                .isPresent();
        return (isSuccessor
                        ? source.get().hasReplicatedTo(facts.source().orElseThrow())
                        : source.get().isSameServer(current))
                ? Optional.empty()
                : refuse("the source " + current.key() + " has restarted or been replaced since the request");
    }

    Optional<Refusal> checkEmptyUnlessConfirmed() {
        if (!erasure.needsEmptyServer() || holdsFinishedCopy()) {
            return Optional.empty();
        }
        Optional<List<String>> databases = facts.databases();
        if (databases.isEmpty()) {
            return Optional.of(new Refusal(
                    RefusalCode.WRONG_STATE,
                    erasure.server() + " may hold data: the topology account cannot list all its databases",
                    ServerGrant.LIST_TABLES.advice() + " to the topology account there, or confirm with --erase"));
        }
        return databases.get().stream()
                .findFirst()
                .map(database -> new Refusal(
                        RefusalCode.WRONG_STATE,
                        erasure.server() + " holds data, such as the database " + database,
                        "check that it is the right server, then confirm with --erase, which deletes all its data"));
    }

    static boolean isApplying(Instance server) {
        return server.channels().stream().anyMatch(channel -> channel.sqlThread() != ThreadState.STOPPED);
    }

    /** An applier that runs until the plan stops it adds transactions of other servers. */
    private boolean hasOnlyAppliedRelayLogs(ErasePermit given) {
        Instance server = facts.server();
        GtidSet permitted = GtidSet.parse(given.gtids());
        return isApplying(planned.server())
                && given.hasGtidsOf(planned.server())
                && server.executedGtids()
                        .filter(executed -> executed.contains(permitted))
                        .map(executed -> UnreplicatedTransactions.of(executed, permitted))
                        .filter(added -> UnreplicatedTransactions.writtenBy(
                                        added, server.serverUuid(), server.serverId())
                                .isEmpty())
                        .isPresent();
    }

    /** An attempt that failed after it had deleted the data leaves neither GTIDs nor databases. */
    private boolean wasEmptied() {
        return erasure.earlierAttempt().isPresent()
                && facts.server().executedGtids().filter(GtidSet::isEmpty).isPresent()
                && facts.databases().filter(List::isEmpty).isPresent();
    }

    /**
     * Whether the hooks of an earlier attempt seem to have finished: the server has restarted, has everything that the
     * donor had, and has nothing that its source lacks.
     */
    private boolean holdsFinishedCopy() {
        PendingCopy copy = erasure.earlierAttempt().orElse(null);
        if (copy == null || !erasure.usesHooks()) {
            return false;
        }
        Instance server = facts.server();
        return facts.context()
                        .now()
                        .minus(server.uptime())
                        .plus(UPTIME_PRECISION)
                        .isAfter(copy.request().startedAt())
                && server.executedGtids()
                        .filter(executed -> !executed.isEmpty() && copy.hasDonorsTransactions(executed))
                        .isPresent()
                && UniqueTransactions.of(facts)
                        .filter(unique -> unique.gtids().isEmpty())
                        .isPresent();
    }

    private static Optional<Refusal> refuse(String reason) {
        return Optional.of(new Refusal(RefusalCode.WRONG_STATE, reason, REMEDY));
    }
}
