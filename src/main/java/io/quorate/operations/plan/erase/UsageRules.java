package io.quorate.operations.plan.erase;

import io.quorate.model.ClusterScope;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import io.quorate.operations.plan.Cause;
import io.quorate.operations.plan.PlanningResult.Refusal;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.text.ShellWord;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The checks of the {@link ErasureGate} that the server is not in use. No option overrides them.
 *
 * @param isLastCheck whether the plan has already stopped replication and set the server read-only
 */
record UsageRules(Erasure erasure, ErasureFacts facts, boolean isLastCheck) {

    /** The planner of a copy refuses a server that replicates. This finds replication that has started since. */
    Optional<Refusal> checkNotReplicating() {
        boolean hasRunningThread = facts.server().channels().stream()
                .anyMatch(channel ->
                        channel.ioThread() != ThreadState.STOPPED || channel.sqlThread() != ThreadState.STOPPED);
        return isLastCheck && !erasure.isPurge() && hasRunningThread
                ? refuse("replication has been started on " + erasure.server(), "find out why, then repeat the command")
                : Optional.empty();
    }

    /** A server that must be empty may be writable at first, as a new installation is. */
    Optional<Refusal> checkNotWritable() {
        return erasure.copy().isEmpty() || facts.server().isReadOnly() || (erasure.needsEmptyServer() && !isLastCheck)
                ? Optional.empty()
                : refuse(
                        erasure.server() + " is writable, and all its data would be deleted",
                        "check that it is the right server, then run set-read-only " + ShellWord.of(erasure.server()));
    }

    /** Counts monitored replicas even while they are stopped, and every other client that reads the binary logs. */
    Optional<Refusal> checkNoReplicas() {
        if (erasure.isPurge()) {
            return Optional.empty();
        }
        SortedSet<InstanceKey> replicas = new TreeSet<>(facts.server().replicas());
        replicas.removeIf(this::hasMovedAway);
        int staleConnections = facts.server().replicas().size() - replicas.size();
        facts.context().topology().members().stream()
                .filter(this::hasChannelToServer)
                .forEach(replica -> replicas.add(replica.key()));
        if (!replicas.isEmpty()) {
            return refuse(
                            replicas + " replicate from " + erasure.server() + " and would lose their source",
                            "relocate them first")
                    .map(refusal -> refusal.because(Cause.HAS_REPLICAS.of(erasure.server(), replicas.size())));
        }
        int readers = facts.binlogReaders().size();
        return readers <= staleConnections
                ? Optional.empty()
                : refuse(
                                "clients on " + facts.binlogReaders() + " read the binary logs of " + erasure.server(),
                                "stop them first; the server may take a minute to notice that one has left")
                        .map(refusal -> refusal.because(Cause.HAS_REPLICAS.of(erasure.server(), readers)));
    }

    /** A source lists a replica that has left until it next tries to send to that replica. */
    private boolean hasMovedAway(InstanceKey replica) {
        return facts.context()
                .member(replica)
                .filter(member -> member.isLastCheckValid() && !hasChannelToServer(member))
                .isPresent();
    }

    private boolean hasChannelToServer(Member member) {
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

    Optional<Refusal> checkSingleSource() {
        Instance server = facts.server();
        boolean hasOtherSources = ClusterScope.isMultiSource(server)
                || !facts.member().observation().otherChannels().isEmpty();
        return erasure.copy().isPresent() && hasOtherSources
                ? refuse(
                        server.key()
                                + " replicates from several sources, and a copy would erase the other sources' data",
                        "remove its other channels first, or restore it from a backup")
                : Optional.empty();
    }

    private static Optional<Refusal> refuse(String reason, String remedy) {
        return Optional.of(new Refusal(RefusalCode.WRONG_STATE, reason, remedy));
    }
}
