package io.quorate.control.act.recovery.run.failover;

import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.control.act.recovery.plan.failover.StalledCatchUp;
import io.quorate.control.act.recovery.run.BlockingClients;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Blockage;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationError;
import io.quorate.model.ThreadState;
import io.quorate.model.Verdict;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches a candidate's catch-up, and ends it if a donor's SQL thread fails, or if
 * the positions stop advancing and {@link StalledCatchUp} finds a better
 * candidate. Opens its own connections, because the recovery's connections are occupied by the wait. Checks run one at
 * a time.
 */
final class CatchUpWatch implements StepGuard, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(CatchUpWatch.class);

    private static final Duration STALL_TIMEOUT = BlockingClients.GRACE_PERIOD;

    /** The time between checks, and before the first check. An ordinary catch-up is over before the first check. */
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);

    private final RecoveryContext context;
    private final StalledCatchUp stallEvaluator;
    private final Measurement frozenMeasurement;
    private final InstanceKey candidate;
    private final BlockingClients blockingClients;
    private final Map<InstanceKey, List<BinlogCoordinates>> lastCoordinates = new HashMap<>();
    private Instant lastProgress;
    private boolean isStallReported;
    private volatile Optional<Measurement> alternativeMeasurement = Optional.empty();
    private volatile boolean isClosed;

    private CatchUpWatch(RecoveryContext context, StalledCatchUp stallEvaluator, Measurement frozenMeasurement) {
        this.context = context;
        this.stallEvaluator = stallEvaluator;
        this.frozenMeasurement = frozenMeasurement;
        this.candidate = stallEvaluator.plan().successor();
        this.blockingClients = new BlockingClients(context.gateways(), context::record);
        this.lastProgress = context.tasks().instant();
    }

    static CatchUpWatch start(RecoveryContext context, StalledCatchUp stallEvaluator, Measurement frozenMeasurement) {
        CatchUpWatch watch = new CatchUpWatch(context, stallEvaluator, frozenMeasurement);
        if (!stallEvaluator.plan().catchUp().isEmpty()) {
            watch.recordProgress(frozenMeasurement.positions());
            watch.schedule();
        }
        return watch;
    }

    /**
     * The replica positions that the failover should use to choose another candidate; empty while there is no better
     * candidate. Once present, the value does not change.
     */
    Optional<Measurement> alternativeMeasurement() {
        return alternativeMeasurement;
    }

    private void schedule() {
        if (!isClosed && alternativeMeasurement.isEmpty()) {
            context.tasks().schedule(INTERVAL, this::poll);
        }
    }

    private void poll() {
        if (isClosed) {
            return;
        }
        try {
            Set<InstanceKey> donors = stallEvaluator.donors();
            Set<InstanceKey> servers =
                    new TreeSet<>(stallEvaluator.plan().catchUp().servers());
            servers.addAll(donors);
            Map<InstanceKey, ReplicaPosition> positions = readAll(servers, /* withBlockages= */ false);
            Optional<ReplicaPosition> failedDonor = positions.values().stream()
                    .filter(position -> donors.contains(position.key()) && hasFailedSinceFreeze(position))
                    .findFirst();
            if (failedDonor.isPresent() && !isClosed) {
                context.record(failedDonor.get().key() + " can no longer supply " + candidate + ": "
                        + describe(failedDonor.get()) + "; choosing again");
                alternativeMeasurement = Optional.of(frozenMeasurement.withPosition(failedDonor.get()));
            } else if (isStalled(positions)) {
                seekAlternative(readAll(frozenMeasurement.positions().keySet(), /* withBlockages= */ true));
            }
        } catch (RuntimeException e) {
            LOG.warn("Failed to check the catch-up of {}; retrying", candidate, e);
        }
        schedule();
    }

    /** The next plan knows the error, and so cannot end for it again. */
    private boolean hasFailedSinceFreeze(ReplicaPosition donor) {
        return hasSqlError(donor)
                && Optional.ofNullable(frozenMeasurement.positions().get(donor.key()))
                        .filter(frozen -> !hasSqlError(frozen))
                        .isPresent();
    }

    private boolean hasSqlError(ReplicaPosition position) {
        return channelsInCluster(position).stream()
                .anyMatch(channel ->
                        !channel.sqlThread().isRunning() && channel.sqlError().isPresent());
    }

    private boolean isStalled(Map<InstanceKey, ReplicaPosition> latestPositions) {
        Instant now = context.tasks().instant();
        if (recordProgress(latestPositions)) {
            lastProgress = now;
            isStallReported = false;
        }
        return Duration.between(lastProgress, now).compareTo(STALL_TIMEOUT) >= 0;
    }

    /** Stores the given positions, and returns whether any of them has changed since the previous call. */
    private boolean recordProgress(Map<InstanceKey, ReplicaPosition> latestPositions) {
        boolean hasMoved = false;
        for (ReplicaPosition position : latestPositions.values()) {
            List<BinlogCoordinates> coordinates = channelsInCluster(position).stream()
                    .flatMap(channel -> List.of(channel.readCoordinates(), channel.executedCoordinates()).stream())
                    .toList();
            hasMoved |= !coordinates.equals(lastCoordinates.put(position.key(), coordinates));
        }
        return hasMoved;
    }

    /**
     * The replica's channels within this cluster. Channels from other clusters are ignored, because their progress
     * would hide a stall.
     */
    private List<ReplicationChannel> channelsInCluster(ReplicaPosition position) {
        return position.channels().stream()
                .filter(channel ->
                        channel.source().equals(stallEvaluator.failure().failed())
                                || stallEvaluator
                                        .failure()
                                        .topology()
                                        .isAncestor(stallEvaluator.failure().failed(), channel.source()))
                .toList();
    }

    private void seekAlternative(Map<InstanceKey, ReplicaPosition> freshPositions) {
        Map<InstanceKey, ReplicaPosition> watchedPositions = new HashMap<>(freshPositions);
        watchedPositions.keySet().retainAll(stallEvaluator.plan().catchUp().servers());
        if (isClosed || !isStalled(watchedPositions)) {
            return;
        }
        String stallDescription = "its catch-up made no progress for " + STALL_TIMEOUT.toSeconds() + " s: "
                + Optional.ofNullable(freshPositions.get(candidate))
                        .map(this::describe)
                        .orElse("it does not answer");
        Measurement updatedMeasurement = frozenMeasurement;
        for (InstanceKey key : frozenMeasurement.positions().keySet()) {
            ReplicaPosition position = freshPositions.get(key);
            updatedMeasurement = position == null
                    ? updatedMeasurement.withExcludedCandidate(key, "it does not answer")
                    : updatedMeasurement.withPosition(position);
        }
        Measurement currentMeasurement = updatedMeasurement;
        if (Optional.ofNullable(freshPositions.get(candidate))
                .filter(this::hasStoppedReceiving)
                .isPresent()) {
            context.record(candidate + " no longer receives from its donor; choosing again; " + stallDescription);
            alternativeMeasurement = Optional.of(frozenMeasurement);
            return;
        }
        for (InstanceKey donor : new TreeSet<>(stallEvaluator.donors())) {
            ReplicaPosition position = freshPositions.get(donor);
            if (position != null && hasLostTransactionsSinceFreeze(position)) {
                String reason = "it has lost transactions since the failover read its position";
                context.record(donor + " can no longer supply " + candidate + ": " + reason + "; choosing again");
                alternativeMeasurement =
                        Optional.of(frozenMeasurement.withPosition(position).withExcludedCandidate(donor, reason));
                return;
            }
        }
        // Do not keep the exclusion of replicas that did not answer just now: they may answer when the failover stops
        // and reads the replicas again.
        alternativeMeasurement = stallEvaluator
                .measurementForAlternative(currentMeasurement, stallDescription)
                .map(betterChoice -> new Measurement(
                        currentMeasurement.positions(),
                        frozenMeasurement.failures(),
                        frozenMeasurement.excludedCandidates(),
                        frozenMeasurement.connectingReplicas(),
                        betterChoice.stalledCandidates()));
        if (alternativeMeasurement.isPresent()) {
            context.record(candidate + " is dropped in favor of another candidate; " + stallDescription);
        } else {
            if (!isStallReported) {
                context.record("still waiting for " + candidate
                        + ", because every other candidate is blocked or would lose more; " + stallDescription);
            }
            freshPositions.values().stream()
                    .filter(position -> watchedPositions.containsKey(position.key())
                            || stallEvaluator.donors().contains(position.key()))
                    .forEach(position -> position.blockage()
                            .ifPresent(cause ->
                                    blockingClients.release(position.key(), cause, context.permissionToDisconnect())));
        }
        isStallReported = true;
    }

    /** A restart can cost a replica its relay logs and its last commits. Waiting does not bring them back. */
    private boolean hasLostTransactionsSinceFreeze(ReplicaPosition donor) {
        return Optional.ofNullable(frozenMeasurement.positions().get(donor.key()))
                .flatMap(this::received)
                .flatMap(before -> received(donor).filter(now -> !now.contains(before)))
                .isPresent();
    }

    private Optional<GtidSet> received(ReplicaPosition position) {
        return position.executed()
                .map(executed -> channelsInCluster(position).stream()
                        .flatMap(channel -> channel.retrievedGtids().stream())
                        .filter(retrieved -> retrieved.getClass() == executed.getClass())
                        .reduce(executed, GtidSet::union));
    }

    /** Whether something has stopped the I/O thread that the catch-up started. Waiting would not help. */
    private boolean hasStoppedReceiving(ReplicaPosition position) {
        return position.blockage().isEmpty()
                && position.channels().stream()
                        .anyMatch(channel -> stallEvaluator.donors().contains(channel.source())
                                && channel.ioThread() == ThreadState.STOPPED
                                && !channel.ioError().isPresent());
    }

    private String describe(ReplicaPosition position) {
        return channelsInCluster(position).stream()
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
        Map<InstanceKey, ReplicaPosition> positions = new TreeMap<>();
        context.tasks()
                .inParallel(new TreeSet<>(servers), key -> read(key, withBlockages))
                .forEach(answer -> answer.ifPresent(position -> positions.put(position.key(), position)));
        return positions;
    }

    private Optional<ReplicaPosition> read(InstanceKey key, boolean withBlockage) {
        try (ServerGateway server = context.gateways().withTimeout(key, READ_TIMEOUT)) {
            ReplicationStatus status = server.readStatus();
            boolean hasBacklog = !status.channels().stream().allMatch(ReplicationChannel::isSqlThreadUpToDate);
            Optional<Blockage> blockage = withBlockage ? server.clients().findBlockage(hasBacklog) : Optional.empty();
            return Optional.of(new ReplicaPosition(key, status.channels(), status.executed(), blockage));
        } catch (ServerException unreachable) {
            return Optional.empty();
        }
    }

    /** Keeps the later stages of an abandoned catch-up from repointing the candidate. */
    @Override
    public Verdict check() {
        return mayWait();
    }

    @Override
    public Verdict mayWait() {
        return Verdict.refusedIf(
                alternativeMeasurement.isPresent(), "the catch-up makes no progress, and another candidate is tried");
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
