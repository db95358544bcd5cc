package io.quorate.recovery.run.failover;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Blockage;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationError;
import io.quorate.model.ThreadState;
import io.quorate.mysql.ReplicationStatus;
import io.quorate.mysql.ServerGateway;
import io.quorate.mysql.sql.ServerException;
import io.quorate.operations.executor.StepGuard;
import io.quorate.recovery.plan.Measurement;
import io.quorate.recovery.plan.ReplicaPosition;
import io.quorate.recovery.plan.failover.StalledCatchUp;
import io.quorate.recovery.run.RecoveryContext;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches a candidate's catch-up, and ends it if the positions stop advancing and {@link StalledCatchUp} finds a better
 * candidate. Opens its own connections, because the recovery's connections are occupied by the wait. Checks run one at
 * a time.
 */
final class CatchUpWatch implements StepGuard, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(CatchUpWatch.class);

    private static final Duration STALL_LIMIT = Duration.ofSeconds(10);

    /** The time between checks, and before the first check. An ordinary catch-up is over before the first check. */
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private static final Duration READ_LIMIT = Duration.ofSeconds(3);

    private final RecoveryContext context;
    private final StalledCatchUp decision;
    private final Measurement frozen;
    private final InstanceKey candidate;
    private final Map<InstanceKey, List<BinlogCoordinates>> lastCoordinates = new HashMap<>();
    private Instant lastProgress;
    private boolean isReported;
    private volatile Optional<Measurement> alternative = Optional.empty();
    private volatile boolean isClosed;

    private CatchUpWatch(RecoveryContext context, StalledCatchUp decision, Measurement frozen) {
        this.context = context;
        this.decision = decision;
        this.frozen = frozen;
        this.candidate = decision.plan().successor();
        this.lastProgress = context.tasks().instant();
    }

    static CatchUpWatch start(RecoveryContext context, StalledCatchUp decision, Measurement frozen) {
        CatchUpWatch watch = new CatchUpWatch(context, decision, frozen);
        if (!decision.plan().catchUp().isEmpty()) {
            watch.hasMoved(frozen.positions());
            watch.schedule();
        }
        return watch;
    }

    /**
     * The replicas' positions from which the failover should choose another candidate; empty while there is no better
     * candidate. Once present, the value does not change.
     */
    Optional<Measurement> alternative() {
        return alternative;
    }

    private void schedule() {
        if (!isClosed && alternative.isEmpty()) {
            context.tasks().schedule(INTERVAL, this::check);
        }
    }

    private void check() {
        if (isClosed) {
            return;
        }
        try {
            if (isStalled(readAll(decision.plan().catchUp().servers(), false))) {
                seekAlternative(readAll(frozen.positions().keySet(), true));
            }
        } catch (RuntimeException e) {
            LOG.warn("Failed to check the catch-up of {}; retrying", candidate, e);
        }
        schedule();
    }

    private boolean isStalled(Map<InstanceKey, ReplicaPosition> latest) {
        Instant now = context.tasks().instant();
        if (hasMoved(latest)) {
            lastProgress = now;
            isReported = false;
        }
        return Duration.between(lastProgress, now).compareTo(STALL_LIMIT) >= 0;
    }

    /** Stores the given positions, and returns whether any of them has changed since the previous call. */
    private boolean hasMoved(Map<InstanceKey, ReplicaPosition> latest) {
        boolean hasMoved = false;
        for (ReplicaPosition position : latest.values()) {
            List<BinlogCoordinates> now = channels(position).stream()
                    .flatMap(channel -> List.of(channel.readCoordinates(), channel.executedCoordinates()).stream())
                    .toList();
            hasMoved |= !now.equals(lastCoordinates.put(position.key(), now));
        }
        return hasMoved;
    }

    /**
     * The replica's channels within this cluster. Channels from other clusters are ignored, because their progress
     * would hide a stall.
     */
    private List<ReplicationChannel> channels(ReplicaPosition position) {
        return position.channels().stream()
                .filter(channel -> channel.source().equals(decision.failure().failed())
                        || decision.failure()
                                .topology()
                                .isAncestor(decision.failure().failed(), channel.source()))
                .toList();
    }

    private void seekAlternative(Map<InstanceKey, ReplicaPosition> fresh) {
        Map<InstanceKey, ReplicaPosition> watched = new HashMap<>(fresh);
        watched.keySet().retainAll(decision.plan().catchUp().servers());
        if (isClosed || !isStalled(watched)) {
            return;
        }
        String state = "its catch-up made no progress for " + STALL_LIMIT.toSeconds() + " s: "
                + Optional.ofNullable(fresh.get(candidate)).map(this::describe).orElse("it does not answer");
        Measurement now = frozen;
        for (InstanceKey key : frozen.positions().keySet()) {
            ReplicaPosition position = fresh.get(key);
            now = position == null ? now.withRuledOut(key, "it does not answer") : now.with(position);
        }
        Measurement current = now;
        // Do not keep the exclusion of replicas that did not answer just now: they may answer when the failover stops
        // and reads the replicas again.
        alternative = decision.alternative(current, state)
                .map(found -> new Measurement(
                        current.positions(),
                        frozen.failures(),
                        frozen.ruledOut(),
                        frozen.connecting(),
                        found.stalled()));
        if (alternative.isPresent()) {
            context.record(candidate + " is dropped in favor of another candidate; " + state);
        } else if (!isReported) {
            context.record("still waiting for " + candidate + ", because every other candidate is blocked or would lose more; "
                    + state);
        }
        isReported = true;
    }

    private String describe(ReplicaPosition position) {
        return channels(position).stream()
                        .map(channel -> describe("SQL", channel.sqlThread(), channel.sqlState(), channel.sqlError())
                                + ", " + describe("I/O", channel.ioThread(), channel.ioState(), channel.ioError()))
                        .collect(Collectors.joining("; "))
                + position.blockage().map(cause -> "; " + cause.describe()).orElse("");
    }

    private static String describe(String name, ThreadState thread, String state, ReplicationError error) {
        return name + " thread " + thread.name().toLowerCase(Locale.ROOT) + (state.isEmpty() ? "" : " (" + state + ")")
                + (error.isPresent() ? " with error " + error : "");
    }

    /** Reads in parallel, and leaves out the servers that do not answer. */
    private Map<InstanceKey, ReplicaPosition> readAll(Collection<InstanceKey> servers, boolean withBlockages) {
        Map<InstanceKey, ReplicaPosition> found = new TreeMap<>();
        context.tasks()
                .inParallel(new TreeSet<>(servers), key -> read(key, withBlockages))
                .forEach(answer -> answer.ifPresent(position -> found.put(position.key(), position)));
        return found;
    }

    private Optional<ReplicaPosition> read(InstanceKey key, boolean withBlockage) {
        try (ServerGateway server = context.gateways().withTimeout(key, READ_LIMIT)) {
            ReplicationStatus status = server.readStatus();
            boolean hasBacklog = !status.channels().stream().allMatch(ReplicationChannel::isSqlThreadUpToDate);
            Optional<Blockage> blockage = withBlockage ? server.clients().blockage(hasBacklog) : Optional.empty();
            return Optional.of(new ReplicaPosition(key, status.channels(), status.executed(), blockage));
        } catch (ServerException unreachable) {
            return Optional.empty();
        }
    }

    /** Keeps the later stages of an abandoned catch-up from repointing the candidate. */
    @Override
    public Optional<String> objection() {
        return reasonToStopWaiting();
    }

    @Override
    public Optional<String> reasonToStopWaiting() {
        return alternative.map(found -> "the catch-up makes no progress, and another candidate is tried");
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
