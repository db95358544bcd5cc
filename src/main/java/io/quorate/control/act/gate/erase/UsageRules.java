package io.quorate.control.act.gate.erase;

import io.quorate.base.text.ShellWord;
import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.model.BinlogReaders;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.health.Condition;
import io.quorate.model.health.ServerVerdict;
import io.quorate.model.health.ServerVerdict.Reason;
import io.quorate.model.health.Use;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The checks of the {@link ErasureGate} that the server is not in use. No option overrides them.
 *
 * @param isLastCheck whether the plan has already stopped replication and set the server read-only
 */
record UsageRules(Erasure erasure, ErasureFacts facts, boolean isLastCheck) {

    Optional<Refusal> checkConditions() {
        return ServerVerdict.of(facts.member(), facts.context().topology()).obstacles(Use.ERASE).stream()
                .filter(reason -> applies(reason.condition()))
                .findFirst()
                .flatMap(this::refuse)
                .or(this::checkNoWaitingCommits);
    }

    /** Such a commit is not in {@code gtid_executed} yet, so no export would include it. */
    private Optional<Refusal> checkNoWaitingCommits() {
        Instance server = facts.server();
        return erasure.copy().isPresent()
                        && !server.isReplica()
                        && server.semiSync().waitingCommits() > 0
                ? Optional.of(new Refusal(
                        RefusalCode.TOPOLOGY_CHANGED,
                        "commits on " + server.key() + " still wait for semi-sync replicas",
                        "run disable-semi-sync-master " + ShellWord.of(server.key()) + ", then repeat the command"))
                : Optional.empty();
    }

    private boolean applies(Condition condition) {
        return switch (condition) {
            // The planner of a copy refuses a server that replicates. This finds replication that has started since.
            case THREAD_RUNNING -> isLastCheck && !erasure.isPurge();
            // A server that must be empty may be writable at first, as a new installation is.
            case WRITABLE -> erasure.copy().isPresent() && (isLastCheck || !erasure.needsEmptyServer());
            default -> erasure.copy().isPresent();
        };
    }

    private Optional<Refusal> refuse(Reason reason) {
        InstanceKey server = erasure.server();
        return switch (reason.condition()) {
            case THREAD_RUNNING ->
                refuse("replication has been started on " + server, "find out why, then repeat the command");
            case WRITABLE ->
                refuse(
                        server + " is writable, and "
                                + (erasure.isRewind() ? "its rows would be changed" : "all its data would be deleted"),
                        "check that it is the right server, then run set-read-only " + ShellWord.of(server));
            case MULTI_SOURCE ->
                refuse(
                        server + " replicates from several sources, and the other sources' data would be erased",
                        "remove its other channels first, or restore it from a backup");
            default -> refuse(reason.about(server), reason.condition().remedy());
        };
    }

    /** Counts monitored replicas even while they are stopped. Other readers of the binary logs count unless the server is returning. */
    Optional<Refusal> checkNoReplicas() {
        if (erasure.isPurge()) {
            return Optional.empty();
        }
        BinlogReaders readers = facts.server().binaryLog().readers();
        // A probe lists a reader as a replica if it cannot match each connection to a registered replica.
        SortedSet<InstanceKey> replicas =
                new TreeSet<>(readers.areAlone() ? Set.of() : facts.server().replicas());
        int listedCount = replicas.size();
        replicas.removeIf(this::hasMovedAway);
        int staleConnections = listedCount - replicas.size();
        facts.context().topology().members().stream()
                .filter(this::hasChannelToServer)
                .forEach(replica -> replicas.add(replica.key()));
        if (!replicas.isEmpty()) {
            // Such a reader is told apart once the connections of former replicas have ended.
            boolean mayBeReaders = isReturning()
                    && readers.count() > 0
                    && replicas.stream()
                            .allMatch(key -> facts.context()
                                    .member(key)
                                    .flatMap(Member::instance)
                                    .isEmpty());
            return Optional.of(new Refusal(
                            mayBeReaders ? RefusalCode.TOPOLOGY_CHANGED : RefusalCode.WRONG_STATE,
                            replicas + " replicate from " + erasure.server() + " and would lose their source",
                            isReturning() ? "run rejoin-all, which returns them first" : "relocate them first")
                    .because(Cause.HAS_REPLICAS.of(erasure.server(), replicas.size())));
        }
        // A connection that the probe has not identified as a reader may belong to a replica.
        int harmlessConnections = staleConnections + (isReturning() ? readers.count() : 0);
        if (facts.binlogReaders().size() <= harmlessConnections) {
            return Optional.empty();
        }
        if (isReturning() && readers.count() > 0) {
            return Optional.of(Refusal.of(
                    RefusalCode.TOPOLOGY_CHANGED,
                    "a further client has just begun to read the binary logs of " + erasure.server()));
        }
        String remedy = "stop them first; the server may take a minute to notice that one has left";
        return readers.count() > 0
                ? refuse(
                        readers.among(facts.context().topology()) + " read the binary logs of " + erasure.server(),
                        remedy)
                : refuse("clients on " + facts.binlogReaders() + " read the binary logs of " + erasure.server(), remedy)
                        .map(refusal -> refusal.because(Cause.HAS_REPLICAS.of(
                                erasure.server(), facts.binlogReaders().size())));
    }

    /** A server that a failover has left behind gets no further transactions, so a reader gains nothing from it. */
    private boolean isReturning() {
        return erasure.copy()
                .filter(copy -> copy.options().isAutomatic()
                        || (facts.context().failoverStartedAt().isPresent()
                                && !facts.server().isReplica()))
                .isPresent();
    }

    /** A source lists a replica that has left until it next tries to send to that replica. */
    private boolean hasMovedAway(InstanceKey replica) {
        return facts.context()
                .member(replica)
                .filter(member -> member.isLastCheckValid() && !hasChannelToServer(member))
                .isPresent();
    }

    private boolean hasChannelToServer(Member member) {
        if (facts.context().leavingServers().contains(member.key())) {
            return false;
        }
        return facts.context()
                        .topology()
                        .sourceOf(member.key())
                        .filter(source -> source.key().equals(erasure.server()))
                        .isPresent()
                || member.observation().otherChannels().stream()
                        .map(ReplicationChannel::source)
                        .anyMatch(erasure.server()::equals);
    }

    Optional<Refusal> checkNotDonor() {
        return erasure.isPurge() || facts.recipients().isEmpty()
                ? Optional.empty()
                : refuse(
                        facts.recipients() + " are receiving a copy of " + erasure.server(),
                        "wait until those copies have ended");
    }

    private static Optional<Refusal> refuse(String reason, String remedy) {
        return Optional.of(new Refusal(RefusalCode.WRONG_STATE, reason, remedy));
    }
}
