package io.quorate.analysis;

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
 * Immutable: for each new topology, the caller obtains an updated memory from {@link #after} and then analyzes that
 * topology.
 *
 * <p>Observations from before this process started are not evidence and cannot confirm a failure. This rule replaces
 * orchestrator's fixed wait after startup.
 */
public final class AnalysisMemory {

    private final Instant startedAt;
    private final Map<InstanceKey, IoThreadHistory> threads;
    private final FrozenCoordinates frozen;
    private final Map<InstanceKey, WriteFailures> writes;
    private final ReplicaStalls stalls;
    private final ClientRefusals clientRefusals;
    private final SourceHistory sources;

    private AnalysisMemory(
            Instant startedAt,
            Map<InstanceKey, IoThreadHistory> threads,
            FrozenCoordinates frozen,
            Map<InstanceKey, WriteFailures> writes,
            ReplicaStalls stalls,
            ClientRefusals clientRefusals,
            SourceHistory sources) {
        this.startedAt = startedAt;
        this.threads = threads;
        this.frozen = frozen;
        this.writes = writes;
        this.stalls = stalls;
        this.clientRefusals = clientRefusals;
        this.sources = sources;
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
                FrozenCoordinates.NONE,
                Map.of(),
                ReplicaStalls.NONE,
                ClientRefusals.NONE,
                SourceHistory.NONE);
    }

    /** Adds the topology's observations, and forgets servers that are not in the topology. */
    public AnalysisMemory after(Topology topology) {
        return after(topology, ClusterContext.NONE);
    }

    /** As {@link #after(Topology)}, with knowledge of the cluster from outside the topology. */
    public AnalysisMemory after(Topology topology, ClusterContext context) {
        Map<InstanceKey, IoThreadHistory> changed = null;
        int historyCount = 0;
        for (Member member : topology.members()) {
            IoThreadHistory before = threads.get(member.key());
            Optional<IoThreadHistory> now = nextHistory(member, before);
            historyCount += now.isPresent() ? 1 : 0;
            if (now.isPresent() && !now.get().equals(before)) {
                changed = changed == null ? new HashMap<>(threads) : changed;
                changed.put(member.key(), now.get());
            }
        }
        Map<InstanceKey, IoThreadHistory> newHistories = changed == null ? threads : changed;
        FrozenCoordinates frozenNow = frozen.after(topology);
        Map<InstanceKey, WriteFailures> writesNow = writeFailuresIn(topology);
        ReplicaStalls stallsNow = stalls.after(topology);
        ClientRefusals clientRefusalsNow = clientRefusals.after(topology);
        SourceHistory sourcesNow = sources.after(topology, context);
        if (historyCount != newHistories.size()) {
            newHistories = withoutRemoved(newHistories, topology);
        } else if (changed == null
                && frozenNow.equals(frozen)
                && writesNow == writes
                && stallsNow == stalls
                && clientRefusalsNow == clientRefusals
                && sourcesNow.equals(sources)) {
            return this;
        }
        return new AnalysisMemory(startedAt, newHistories, frozenNow, writesNow, stallsNow, clientRefusalsNow, sourcesNow);
    }

    /** Adds the result of a write probe. Returns this instance if nothing changes. */
    public AnalysisMemory after(WriteCheckResult trial) {
        boolean isFailure = trial.isFailure();
        if (!isFailure && !writes.containsKey(trial.key())) {
            return this;
        }
        Map<InstanceKey, WriteFailures> next = new HashMap<>(writes);
        if (isFailure) {
            next.merge(trial.key(), WriteFailures.first(trial), (previous, first) -> previous.plus(trial));
        } else {
            next.remove(trial.key());
        }
        return new AnalysisMemory(startedAt, threads, frozen, Map.copyOf(next), stalls, clientRefusals, sources);
    }

    /** Records the start or the end of a forced reconnect. */
    public AnalysisMemory after(ForcedReconnect reconnect) {
        return new AnalysisMemory(startedAt, threads, frozen, writes, stalls, clientRefusals, sources.after(reconnect));
    }

    private Map<InstanceKey, WriteFailures> writeFailuresIn(Topology topology) {
        if (writes.keySet().stream().allMatch(key -> topology.member(key).isPresent())) {
            return writes;
        }
        Map<InstanceKey, WriteFailures> remaining = new HashMap<>(writes);
        remaining.keySet().removeIf(key -> topology.member(key).isEmpty());
        return Map.copyOf(remaining);
    }

    private static Map<InstanceKey, IoThreadHistory> withoutRemoved(
            Map<InstanceKey, IoThreadHistory> threads, Topology topology) {
        Map<InstanceKey, IoThreadHistory> remaining = new HashMap<>(threads);
        remaining
                .keySet()
                .removeIf(key -> topology.member(key)
                        .flatMap(Member::instance)
                        .filter(Instance::isReplica)
                        .isEmpty());
        return remaining;
    }

    private Optional<IoThreadHistory> nextHistory(Member member, @Nullable IoThreadHistory previous) {
        Optional<Instant> at = member.observation().lastSeen();
        if (at.isEmpty() || member.instance().isEmpty() || at.get().isBefore(startedAt)) {
            return Optional.empty();
        }
        return previous == null
                ? IoThreadHistory.begin(member.instance().get(), at.get())
                : previous.next(member.instance().get(), at.get());
    }

    /** When this process began to probe. */
    public Instant startedAt() {
        return startedAt;
    }

    Optional<IoThreadHistory> thread(InstanceKey replica) {
        return Optional.ofNullable(threads.get(replica));
    }

    SourceHistory sources() {
        return sources;
    }

    /** The binary logs that do not advance while commits wait for semi-sync acknowledgements. */
    public FrozenCoordinates frozen() {
        return frozen;
    }

    /** Evidence that the replica has made no progress for the given duration; empty otherwise. */
    Optional<Evidence> stall(Member replica, Duration duration) {
        return stalls.evidenceOfStall(replica, duration);
    }

    /** How long the server has refused clients because of too many connections; zero if it accepts them. */
    Duration refusingFor(Member member) {
        return clientRefusals.duration(member);
    }

    /** The server's current run of consecutive failed write probes. */
    Optional<WriteFailures> writeFailures(InstanceKey key) {
        return Optional.ofNullable(writes.get(key));
    }

    /** When a probe first showed the replica's current I/O thread state. */
    Optional<Instant> stateSince(InstanceKey replica) {
        return Optional.ofNullable(threads.get(replica)).map(IoThreadHistory::stateSince);
    }

    /**
     * Whether the replica has received events after the given time. Only recent progress counts: the probe that showed
     * the progress must be at most {@code duration} older than the replica's latest probe.
     */
    boolean hasReceived(InstanceKey replica, Instant since, Duration duration) {
        IoThreadHistory history = threads.get(replica);
        return history != null
                && history.advancedAfter().isPresent()
                && !history.advancedAfter().get().isBefore(since)
                && !history.advanceSeenAt().plus(duration).isBefore(history.observedAt());
    }
}
