package io.quorate.control.diagnose.analysis;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.model.WriteCheckResult;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the analysis remembers about one cluster from earlier probes, such as how long a replica has made no progress.
 * Immutable: for each new topology, the caller obtains an updated memory from {@link #updatedWith} and then analyzes
 * that topology.
 *
 * <p>Observations from before this process started are not evidence and cannot confirm a failure. This rule replaces
 * orchestrator's fixed wait after startup.
 */
public final class AnalysisMemory {

    private final Instant startedAt;
    private final Map<InstanceKey, IoThreadHistory> ioThreadHistories;
    private final BlockedCommitTracker blockedCommits;
    private final Map<InstanceKey, WriteFailures> writeFailuresByServer;
    private final ReplicaStalls stalls;
    private final ClientRefusals clientRefusals;
    private final SourceHistory sourceHistory;

    private AnalysisMemory(
            Instant startedAt,
            Map<InstanceKey, IoThreadHistory> ioThreadHistories,
            BlockedCommitTracker blockedCommits,
            Map<InstanceKey, WriteFailures> writeFailuresByServer,
            ReplicaStalls stalls,
            ClientRefusals clientRefusals,
            SourceHistory sourceHistory) {
        this.startedAt = startedAt;
        this.ioThreadHistories = ioThreadHistories;
        this.blockedCommits = blockedCommits;
        this.writeFailuresByServer = writeFailuresByServer;
        this.stalls = stalls;
        this.clientRefusals = clientRefusals;
        this.sourceHistory = sourceHistory;
    }

    /**
     * An empty memory.
     *
     * @param processStart when this process began to probe
     */
    public static AnalysisMemory startingAt(Instant processStart) {
        return new AnalysisMemory(
                processStart,
                Map.of(),
                BlockedCommitTracker.NONE,
                Map.of(),
                ReplicaStalls.NONE,
                ClientRefusals.NONE,
                SourceHistory.NONE);
    }

    /** Adds the topology's observations, and forgets servers that are not in the topology. */
    public AnalysisMemory updatedWith(Topology topology) {
        return updatedWith(topology, ClusterContext.NONE);
    }

    /** As {@link #updatedWith(Topology)}, with knowledge of the cluster from outside the topology. */
    @SuppressWarnings("ReferenceEquality") // an unchanged part is the same object
    public AnalysisMemory updatedWith(Topology topology, ClusterContext context) {
        Map<InstanceKey, IoThreadHistory> changedHistories = null;
        int historyCount = 0;
        for (Member member : topology.members()) {
            IoThreadHistory previousHistory = ioThreadHistories.get(member.key());
            Optional<IoThreadHistory> currentHistory = nextHistory(member, previousHistory);
            historyCount += currentHistory.isPresent() ? 1 : 0;
            if (currentHistory.isPresent() && !currentHistory.get().equals(previousHistory)) {
                changedHistories = changedHistories == null ? new HashMap<>(ioThreadHistories) : changedHistories;
                changedHistories.put(member.key(), currentHistory.get());
            }
        }
        Map<InstanceKey, IoThreadHistory> newHistories =
                changedHistories == null ? ioThreadHistories : changedHistories;
        BlockedCommitTracker newBlockedCommits = blockedCommits.updatedWith(topology);
        Map<InstanceKey, WriteFailures> newWriteFailures = writeFailuresIn(topology);
        ReplicaStalls newStalls = stalls.updatedWith(topology);
        ClientRefusals newClientRefusals = clientRefusals.updatedWith(topology);
        SourceHistory newSourceHistory = sourceHistory.updatedWith(topology, context);
        if (historyCount != newHistories.size()) {
            newHistories = withoutFormerReplicas(newHistories, topology);
        } else if (changedHistories == null
                && newBlockedCommits.equals(blockedCommits)
                && newWriteFailures == writeFailuresByServer
                && newStalls == stalls
                && newClientRefusals == clientRefusals
                && newSourceHistory.equals(sourceHistory)) {
            return this;
        }
        return new AnalysisMemory(
                startedAt,
                newHistories,
                newBlockedCommits,
                newWriteFailures,
                newStalls,
                newClientRefusals,
                newSourceHistory);
    }

    /** Adds the result of a write probe. Returns this instance if nothing changes. */
    public AnalysisMemory updatedWith(WriteCheckResult writeCheck) {
        boolean isFailure = writeCheck.isFailure() || writeCheck.result() == WriteCheckResult.Result.UNAVAILABLE;
        if (!isFailure && !writeFailuresByServer.containsKey(writeCheck.key())) {
            return this;
        }
        Map<InstanceKey, WriteFailures> next = new HashMap<>(writeFailuresByServer);
        if (isFailure) {
            next.merge(
                    writeCheck.key(), WriteFailures.first(writeCheck), (previous, first) -> previous.plus(writeCheck));
        } else {
            next.remove(writeCheck.key());
        }
        return next.equals(writeFailuresByServer)
                ? this
                : new AnalysisMemory(
                        startedAt,
                        ioThreadHistories,
                        blockedCommits,
                        Map.copyOf(next),
                        stalls,
                        clientRefusals,
                        sourceHistory);
    }

    /** Records the start or the end of a forced reconnect. */
    public AnalysisMemory updatedWith(ForcedReconnect reconnect) {
        return new AnalysisMemory(
                startedAt,
                ioThreadHistories,
                blockedCommits,
                writeFailuresByServer,
                stalls,
                clientRefusals,
                sourceHistory.updatedWith(reconnect));
    }

    private Map<InstanceKey, WriteFailures> writeFailuresIn(Topology topology) {
        if (writeFailuresByServer.isEmpty()) {
            return writeFailuresByServer;
        }
        Map<InstanceKey, WriteFailures> next = new HashMap<>();
        writeFailuresByServer.forEach((key, failures) ->
                topology.member(key).ifPresent(member -> next.put(key, failures.updatedWith(member))));
        return next.equals(writeFailuresByServer) ? writeFailuresByServer : Map.copyOf(next);
    }

    private static Map<InstanceKey, IoThreadHistory> withoutFormerReplicas(
            Map<InstanceKey, IoThreadHistory> ioThreadHistories, Topology topology) {
        Map<InstanceKey, IoThreadHistory> remaining = new HashMap<>(ioThreadHistories);
        remaining
                .keySet()
                .removeIf(key ->
                        topology.instance(key).filter(Instance::isReplica).isEmpty());
        return remaining;
    }

    private Optional<IoThreadHistory> nextHistory(Member member, @Nullable IoThreadHistory previous) {
        Optional<Instant> probedAt = member.observation().lastSeen();
        if (probedAt.isEmpty() || member.instance().isEmpty() || probedAt.get().isBefore(startedAt)) {
            return Optional.empty();
        }
        return previous == null
                ? IoThreadHistory.fromFirstProbe(member.instance().get(), probedAt.get())
                : previous.updatedWith(member.instance().get(), probedAt.get());
    }

    /** When this process began to probe. */
    public Instant startedAt() {
        return startedAt;
    }

    Optional<IoThreadHistory> ioThreadHistory(InstanceKey replica) {
        return Optional.ofNullable(ioThreadHistories.get(replica));
    }

    SourceHistory sourceHistory() {
        return sourceHistory;
    }

    /** The binary logs that do not advance while commits wait for semi-sync acknowledgements. */
    public BlockedCommitTracker blockedCommits() {
        return blockedCommits;
    }

    /** Evidence that the replica has made no progress for the given duration; empty otherwise. */
    Optional<Evidence> stallEvidence(Member replica, Duration duration) {
        return stalls.evidenceOfStall(replica, duration);
    }

    /** How long the server has refused clients because of too many connections; zero if it accepts them. */
    Duration clientRefusalDuration(Member member) {
        return clientRefusals.refusalDuration(member);
    }

    /** Whether a server's write probes are failing, which time alone turns into a diagnosis. */
    public boolean hasFailingWriteProbes() {
        return writeFailuresByServer.values().stream()
                .anyMatch(failures -> failures.latest().isFailure());
    }

    /** The server's current run of consecutive failed write probes. */
    Optional<WriteFailures> writeFailures(InstanceKey key) {
        return Optional.ofNullable(writeFailuresByServer.get(key));
    }

    /** When a probe first showed the replica's current I/O thread state. */
    Optional<Instant> ioStateSince(InstanceKey replica) {
        return Optional.ofNullable(ioThreadHistories.get(replica)).map(IoThreadHistory::stateSince);
    }

    /**
     * Whether the replica has received events after the given time. Only recent progress counts: at most
     * {@code duration} may lie between the probe that showed the progress and the replica's latest probe.
     */
    boolean hasReceivedEvents(InstanceKey replica, Instant since, Duration duration) {
        IoThreadHistory history = ioThreadHistories.get(replica);
        return history != null
                && history.lastProbeBeforeAdvance().isPresent()
                && !history.lastProbeBeforeAdvance().get().isBefore(since)
                && !history.advanceSeenAt().plus(duration).isBefore(history.observedAt());
    }
}
