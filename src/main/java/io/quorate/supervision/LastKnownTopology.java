package io.quorate.supervision;

import io.quorate.log.ReplicatedLog;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LastKnownServer;
import io.quorate.model.Observation;
import io.quorate.model.PrimaryRole;
import io.quorate.model.Restarts;
import io.quorate.statemachine.FleetChange;
import io.quorate.statemachine.FleetState;
import io.quorate.statemachine.Formats;
import io.quorate.statemachine.MetadataChange;
import io.quorate.statemachine.ReplicatedState;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the last known topology in the replicated state, and supplies it for servers that this process has never reached.
 * The leader writes a server only when it changed, one batch at a time. Thread-safe.
 */
public final class LastKnownTopology {

    private static final Logger LOG = LoggerFactory.getLogger(LastKnownTopology.class);
    private static final int BATCH = 50;

    private final ReplicatedLog log;
    private final BiFunction<Instance, Instant, LastKnownServer> describe;
    private final Consumer<LastKnownServer> restore;
    private final Map<InstanceKey, LastKnownServer> pending = new ConcurrentHashMap<>();
    private final AtomicBoolean isWriting = new AtomicBoolean();
    private volatile FleetState applied = FleetState.EMPTY;

    /**
     * @param describe converts a probed server to the record to store
     * @param restore is called with each stored record
     */
    public LastKnownTopology(
            ReplicatedLog log,
            BiFunction<Instance, Instant, LastKnownServer> describe,
            Consumer<LastKnownServer> restore) {
        this.log = log;
        this.describe = describe;
        this.restore = restore;
    }

    /** Must be called with the initial replicated state and with each later state. */
    @SuppressWarnings("ReferenceEquality") // an unchanged part of the state is the same object
    public void onApplied(ReplicatedState state) {
        FleetState before = applied;
        if (state.fleet() != before) {
            applied = state.fleet();
            state.fleet().recordedSince(before).forEach(restore);
            write();
        }
    }

    /**
     * Stores a successful probe if the server has changed. For a failed probe of a server that this process has never
     * reached, returns the observation with the stored last known state added.
     */
    public Observation observe(Observation seen) {
        LastKnownServer stored = log.state().fleet().lastKnown().get(seen.key());
        if (seen.instance().isEmpty()) {
            return stored != null && seen.failure().isPresent() ? stored.complete(seen) : seen;
        }
        Instance server = seen.instance().get();
        if (seen.isLastCheckValid() && server.key().equals(seen.key())) {
            LastKnownServer current = describe.apply(server, seen.lastSeen().orElseThrow());
            boolean isOutdated = stored == null || current.differsFrom(stored) || predatesRestart(stored, seen);
            boolean mustKeepRecord = stored != null && updateRoleTag(stored, isOutdated, seen);
            if (isOutdated && !mustKeepRecord && log.leadership().isLeader() && log.supports(Formats.V2)) {
                pending.put(seen.key(), current);
                write();
            } else {
                pending.remove(seen.key());
            }
        }
        return seen;
    }

    /**
     * Whether the record of a primary is older than the server's last restart. Such a record must be rewritten even if
     * nothing else has changed. Otherwise a setting that an operator changes later would seem to have been lost in the
     * restart.
     */
    private static boolean predatesRestart(LastKnownServer stored, Observation seen) {
        return Restarts.mayHaveStartedAfter(seen, stored.seenAt())
                && PrimaryRole.recordedIn(stored).isPresent()
                && seen.instance().filter(stored.identity()::isContinuedBy).isPresent();
    }

    /**
     * Preserves the settings that a primary lost in a restart (its "role"). Copies them from the stored record into a
     * tag, and removes the tag once the record shows those settings again. Either the record or the tag holds the
     * settings at all times, so a change of leader cannot lose them.
     *
     * @return whether the record must stay as it is until the tag is committed
     */
    private boolean updateRoleTag(LastKnownServer stored, boolean isOutdated, Observation seen) {
        InstanceKey key = seen.key();
        ReplicatedState state = log.state();
        Map<String, String> tags = state.notes().tags().get(key);
        String tag = tags == null ? null : tags.get(PrimaryRole.TAG);
        if ((tag == null && !isOutdated) || !log.leadership().isLeader()) {
            return false;
        }
        boolean isFenced = state.recoveries().servers().isFenced(key);
        if (tag == null) {
            Optional<PrimaryRole> role =
                    PrimaryRole.interruptedByRestart(stored, seen).filter(any -> !isFenced);
            role.ifPresent(before -> log.propose(new MetadataChange.PutTag(key, PrimaryRole.TAG, before.toTag())));
            return role.isPresent();
        }
        Instance server = seen.instance().orElseThrow();
        boolean isRestored =
                PrimaryRole.parse(tag).filter(role -> role.isRestoredOn(server)).isPresent();
        if (isFenced || server.isReplica() || (isRestored && !isOutdated)) {
            log.propose(new MetadataChange.DeleteTag(key, PrimaryRole.TAG));
        }
        return false;
    }

    /**
     * Proposes the next batch of pending records. A server can be probed before its discovery is committed; its record
     * stays pending until then. A failed write is repeated after the server's next probe.
     */
    private void write() {
        if (pending.isEmpty() || !isWriting.compareAndSet(false, true)) {
            return;
        }
        Set<InstanceKey> known = log.state().fleet().known();
        List<LastKnownServer> batch = pending.values().stream()
                .filter(server -> known.contains(server.key()))
                .limit(BATCH)
                .toList();
        if (batch.isEmpty()) {
            isWriting.set(false);
            return;
        }
        batch.forEach(server -> pending.remove(server.key(), server));
        log.propose(new FleetChange.RecordServers(batch)).whenComplete((outcome, failure) -> {
            if (failure != null) {
                LOG.warn("Failed to store the last known topology: {}", failure.getMessage());
                pending.clear();
            }
            isWriting.set(false);
            write();
        });
    }
}
