package io.quorate.control.diagnose.supervision;

import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.FleetState;
import io.quorate.consensus.statemachine.FormerPrimaries;
import io.quorate.consensus.statemachine.RecordChange;
import io.quorate.consensus.statemachine.RecordChange.PutEntry;
import io.quorate.consensus.statemachine.RecordChange.RemoveEntry;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.model.Acknowledgers;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LastKnownServer;
import io.quorate.model.Observation;
import io.quorate.model.PrimaryRole;
import io.quorate.model.RecordEntry.WritableBeforeRestart;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Restarts;
import io.quorate.model.ServerIdentity;
import io.quorate.model.ServerRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.intent.ClusterIntent;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the last known topology in the replicated state, and supplies it for servers that this process has never
 * reached. The leader writes a server's record only when it has changed, one batch at a time. Thread-safe.
 */
public final class LastKnownTopology {

    private static final Logger LOG = LoggerFactory.getLogger(LastKnownTopology.class);
    private static final int BATCH_SIZE = 50;

    private final ReplicatedLog log;
    private final DepartedAcknowledgers departedAcknowledgers;
    private final BiFunction<Instance, Instant, LastKnownServer> toRecord;
    private final Consumer<LastKnownServer> onRecordStored;
    private final Map<InstanceKey, LastKnownServer> pendingRecords = new ConcurrentHashMap<>();

    /** The servers whose record has changed since this node's last successful probe of them. */
    private final Set<InstanceKey> recordedSinceProbe = ConcurrentHashMap.newKeySet();

    /** The semi-sync sources whose record is older than the restart of one of their replicas. */
    private final Set<InstanceKey> sourcesOfRestartedReplicas = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean isWriting = new AtomicBoolean();
    private volatile FleetState appliedFleet = FleetState.EMPTY;

    /**
     * @param toRecord converts a probed server to the record to store
     * @param onRecordStored is called with each stored record
     */
    public LastKnownTopology(
            ReplicatedLog log,
            BiFunction<Instance, Instant, LastKnownServer> toRecord,
            Consumer<LastKnownServer> onRecordStored) {
        this.log = log;
        this.departedAcknowledgers = new DepartedAcknowledgers(log);
        this.toRecord = toRecord;
        this.onRecordStored = onRecordStored;
    }

    /** Must be called with the initial replicated state and with each later state. */
    @SuppressWarnings("ReferenceEquality") // an unchanged part of the state is the same object
    public void onApplied(ReplicatedState state) {
        FleetState previousFleet = appliedFleet;
        if (state.fleet() != previousFleet) {
            appliedFleet = state.fleet();
            state.fleet().recordedSince(previousFleet).forEach(record -> {
                recordedSinceProbe.add(record.key());
                onRecordStored.accept(record);
            });
            writeNextBatch();
        }
    }

    /**
     * Stores a successful probe if the server has changed. For a failed probe of a server that this process has never
     * reached, returns the observation with the stored last known state added.
     */
    public Observation recordOrFillIn(Observation observation) {
        Instance server = observation.instance().orElse(null);
        if (server == null) {
            LastKnownServer storedRecord = log.state().fleet().lastKnown().get(observation.key());
            return storedRecord != null && observation.failure().isPresent()
                    ? storedRecord.fillInObservation(observation)
                    : observation;
        }
        if (observation.failure().isPresent()) {
            Observation corrected = departedAcknowledgers.correct(observation, server);
            return withNewerSemiSync(corrected, corrected.instance().orElseThrow());
        }
        if (observation.isLastCheckValid() && server.key().equals(observation.key())) {
            if (!observation.isProbeRunning()) {
                recordedSinceProbe.remove(observation.key());
                departedAcknowledgers.onProbe(server);
            }
            // A follower converts the probe too, because that also tells its connections the server's identity.
            LastKnownServer currentRecord =
                    toRecord.apply(server, observation.lastSeen().orElseThrow());
            if (log.leadership().isLeader() && prepareUpdate(currentRecord, server, observation)) {
                pendingRecords.put(observation.key(), withGtidsFromBeforeFailover(currentRecord));
                writeNextBatch();
            } else {
                pendingRecords.remove(observation.key());
            }
        }
        return observation;
    }

    /**
     * Another node may have seen a failed primary later than this one, with other semi-sync settings. Its record counts
     * as newer only if both the clocks and the order of events on this node say so.
     */
    private Observation withNewerSemiSync(Observation observation, Instance server) {
        LastKnownServer stored = log.state().fleet().lastKnown().get(observation.key());
        boolean isNewer = stored != null
                && !server.isReplica()
                && !stored.profile().isReadOnly()
                && recordedSinceProbe.contains(observation.key())
                && observation.lastSeen().filter(stored.seenAt()::isAfter).isPresent()
                && stored.identity().id().equals(ServerIdentity.of(server).id());
        return stored != null && isNewer
                ? observation.withInstance(
                        server.withSemiSync(stored.profile().semiSync().applyTo(server.semiSync())))
                : observation;
    }

    /** Updates the server's role tag, and returns whether the current record should now replace the stored one. */
    private boolean prepareUpdate(LastKnownServer currentRecord, Instance server, Observation observation) {
        LastKnownServer storedRecord = log.state().fleet().lastKnown().get(observation.key());
        noteRestartOfReplica(server, observation);
        boolean isRecordOutdated = sourcesOfRestartedReplicas.remove(observation.key())
                || storedRecord == null
                || currentRecord.differsFrom(storedRecord)
                || predatesRestart(storedRecord, observation)
                || (!server.isReplica() && predatesTakeover(storedRecord, currentRecord));
        boolean mustKeepRecord = storedRecord != null && updateRoleTag(storedRecord, isRecordOutdated, observation);
        mustKeepRecord |= storedRecord != null && updateWritableTag(storedRecord, isRecordOutdated, observation);
        return isRecordOutdated
                && !mustKeepRecord
                && !isUnprovenSubstitute(storedRecord, server)
                && !FormerPrimaries.needsEarlierRecord(log.state(), observation);
    }

    /** A MariaDB server is recognized by its recorded GTIDs, and a restart drops those of commits that it failed to log. */
    private LastKnownServer withGtidsFromBeforeFailover(LastKnownServer record) {
        LastKnownServer stored = log.state().fleet().lastKnown().get(record.key());
        return stored != null
                        && record.profile().serverUuid().isEmpty()
                        && !stored.executedGtids().isEmpty()
                        && !record.executedGtids().isEmpty()
                        && log.state()
                                .serverStatuses()
                                .of(record.key())
                                .filter(ServerStatus::isUnresolved)
                                .isPresent()
                ? record.withGtidsOf(stored)
                : record;
    }

    /**
     * The record of a server that a recovery left behind is the only evidence of which server failed. Until that server
     * has rejoined or been released, no other server at its address may replace the record, or supply a missing one.
     */
    private boolean isUnprovenSubstitute(@Nullable LastKnownServer storedRecord, Instance server) {
        return log.state()
                        .serverStatuses()
                        .of(server.key())
                        .filter(ServerStatus::isUnresolved)
                        .isPresent()
                && (storedRecord == null || !storedRecord.isSameServer(server));
    }

    /**
     * Whether the record of a current or former primary is older than the server's last restart. Such a record must be
     * rewritten even if nothing else has changed. Otherwise a setting that an operator changes later would seem to
     * have been lost in the restart.
     */
    private boolean predatesRestart(LastKnownServer storedRecord, Observation observation) {
        return Restarts.mayHaveStartedAfter(observation, storedRecord.seenAt())
                && (PrimaryRole.recordedIn(storedRecord).isPresent()
                        || log.state().recordOf(observation.key()).has(Acknowledgers.class)
                        || isFromDuringPromotion(storedRecord)
                        || FormerPrimaries.statusOf(log.state(), observation.key())
                                .isPresent())
                && observation
                        .instance()
                        .filter(storedRecord.identity()::matches)
                        .isPresent();
    }

    /** The record of a server that was not writable yet looks the same as the server after a restart. */
    private boolean isFromDuringPromotion(LastKnownServer storedRecord) {
        return storedRecord.profile().isReadOnly() && writableAt(storedRecord).isPresent();
    }

    /** A restarted node has only the source's record, and would take the replica to have lost that source's last commits. */
    private void noteRestartOfReplica(Instance server, Observation observation) {
        server.upstream()
                .map(source -> log.state().fleet().lastKnown().get(source))
                .filter(source -> source.profile().semiSync().sourceEnabled()
                        && Restarts.mayHaveStartedAfter(observation, source.seenAt()))
                .ifPresent(source -> sourcesOfRestartedReplicas.add(source.key()));
    }

    /** A restarted node would take such a record to mean that the primary failed right after the takeover. */
    private boolean predatesTakeover(LastKnownServer storedRecord, LastKnownServer currentRecord) {
        return log.state().recoveries().involving(storedRecord.key()).stream()
                .filter(RecoveryRecord::isPlanned)
                .flatMap(takeover -> takeover.ended().stream())
                .anyMatch(end -> storedRecord.seenAt().isBefore(end)
                        && !currentRecord.seenAt().isBefore(end));
    }

    /**
     * Remembers the settings that a primary lost in a restart (see {@link PrimaryRole}). Copies them from the stored
     * record into a tag, and removes the tag once the record shows those settings again.
     * Either the record or the tag holds the
     * settings at all times, so a change of leader cannot lose them.
     *
     * @return whether the record must stay as it is until the tag is committed
     */
    private boolean updateRoleTag(LastKnownServer storedRecord, boolean isRecordOutdated, Observation observation) {
        InstanceKey key = observation.key();
        ReplicatedState state = log.state();
        PrimaryRole lost = state.recordOf(key).get(PrimaryRole.class).orElse(null);
        if (lost == null && !isRecordOutdated) {
            return false;
        }
        boolean isFenced = state.serverStatuses().isFenced(key);
        if (lost == null) {
            Optional<PrimaryRole> role =
                    PrimaryRole.interruptedByRestart(storedRecord, observation).filter(ignored -> !isFenced);
            role.ifPresent(lostRole -> log.propose(new PutEntry(key, Optional.empty(), lostRole)));
            return role.isPresent();
        }
        Instance server = observation.instance().orElseThrow();

        if (isFenced || server.isReplica() || (lost.isRestoredOn(server) && !isRecordOutdated)) {
            log.propose(new RemoveEntry(key, lost));
        }
        return false;
    }

    /**
     * Remembers that a primary was writable until it restarted, which tells its {@code read_only}
     * from an operator's.
     *
     * @return whether the record must stay as it is until the tag is committed
     */
    private boolean updateWritableTag(LastKnownServer storedRecord, boolean isRecordOutdated, Observation observation) {
        InstanceKey key = observation.key();
        ServerRecord record = log.state().recordOf(key);
        boolean isTagged = record.has(WritableBeforeRestart.class);
        if (!isTagged && !isRecordOutdated) {
            return false;
        }
        Instance server = observation.instance().orElseThrow();
        boolean isSamePrimary = !server.isReplica()
                && storedRecord.identity().matches(server)
                && isOnlyPrimary(key)
                && !record.has(PendingCopy.class)
                && !log.state().serverStatuses().isFenced(key);
        if (isTagged) {
            if (!isSamePrimary || !server.isReadOnly()) {
                RecordChange.remove(key, record, WritableBeforeRestart.class).ifPresent(log::propose);
            }
            return false;
        }
        boolean wasWritable = isSamePrimary
                && server.isReadOnly()
                && writableAt(storedRecord)
                        .filter(time -> Restarts.mayHaveStartedAfter(observation, time))
                        .isPresent();
        if (wasWritable) {
            if (!isWritablePrimary(storedRecord)) {
                tagRoleOfPromotion(key);
            }
            Optional<GtidSet> gtids = GtidSet.tryParse(storedRecord.executedGtids())
                    .filter(set -> isWritablePrimary(storedRecord) && !set.isEmpty());
            log.propose(RecordChange.put(key, record, new WritableBeforeRestart(gtids)));
        }
        return wasWritable;
    }

    /** No probe has seen the semi-sync settings of a primary that restarted just after its promotion, but its acknowledgers imply them. */
    private void tagRoleOfPromotion(InstanceKey key) {
        Optional.of(log.state().recordOf(key))
                .filter(record -> !record.has(PrimaryRole.class))
                .flatMap(record -> record.get(Acknowledgers.class))
                .filter(Acknowledgers::isGuaranteed)
                .map(record -> new PrimaryRole(
                        Optional.of(DurabilityPolicy.sourceSettings(record.count())), /* runsEvents= */ false))
                .ifPresent(role -> log.propose(new PutEntry(key, Optional.empty(), role)));
    }

    /** Whether the server is its cluster's recorded primary, and no other member has been promoted by hand. */
    private boolean isOnlyPrimary(InstanceKey key) {
        ReplicatedState state = log.state();
        return state.clusters()
                .findByName(key.toString())
                .filter(cluster -> cluster.members().stream()
                        .filter(member -> !member.equals(key)
                                && state.serverStatuses()
                                        .of(member)
                                        .filter(ServerStatus::isUnresolved)
                                        .isEmpty())
                        .flatMap(member ->
                                Stream.ofNullable(state.fleet().lastKnown().get(member)))
                        .noneMatch(LastKnownTopology::isWritablePrimary))
                .isPresent();
    }

    private static boolean isWritablePrimary(LastKnownServer stored) {
        return !stored.profile().isReadOnly() && stored.profile().channels().isEmpty();
    }

    /** When the server was a writable primary. The record of one that failed just after its promotion still shows a replica. */
    private Optional<Instant> writableAt(LastKnownServer stored) {
        if (isWritablePrimary(stored)) {
            return Optional.of(stored.seenAt());
        }
        ReplicatedState state = log.state();
        return state.clusterIntents()
                .ofPrimary(stored.key())
                .flatMap(ClusterIntent::required)
                .flatMap(required -> state.recoveries().recovery(required.recoveryUid()))
                // A failover of the server itself has taken the required GTIDs over.
                .flatMap(recovery -> recovery.failure().key().equals(stored.key())
                        ? latestPromotion(stored.key())
                        : Optional.of(recovery))
                .filter(promotion -> !promotion.failure().key().equals(stored.key())
                        && (!stored.profile().channels().isEmpty()
                                || promotion
                                        .ended()
                                        .filter(stored.seenAt()::isAfter)
                                        .isEmpty()))
                .map(RecoveryRecord::startedAt);
    }

    private Optional<RecoveryRecord> latestPromotion(InstanceKey server) {
        return log.state().recoveries().involving(server).stream()
                .filter(recovery -> recovery.kind().replacesPrimary()
                        && recovery.successor().isPresent())
                .max(Comparator.comparingLong(RecoveryRecord::id))
                .filter(recovery -> recovery.successor().equals(Optional.of(server)));
    }

    /**
     * Proposes the next batch of pending records. A server can be probed before its discovery is committed; its record
     * stays pending until then. A failed write is repeated after the server's next probe.
     */
    private void writeNextBatch() {
        if (pendingRecords.isEmpty() || !isWriting.compareAndSet(false, true)) {
            return;
        }
        Set<InstanceKey> knownServers = log.state().fleet().known();
        List<LastKnownServer> batch = pendingRecords.values().stream()
                .filter(server -> knownServers.contains(server.key()))
                .limit(BATCH_SIZE)
                .toList();
        if (batch.isEmpty()) {
            isWriting.set(false);
            return;
        }
        batch.forEach(server -> pendingRecords.remove(server.key(), server));
        log.propose(new FleetChange.RecordServers(batch)).whenComplete((outcome, failure) -> {
            if (failure != null) {
                LOG.warn("Failed to store the last known topology: {}", failure.getMessage());
                pendingRecords.clear();
            }
            isWriting.set(false);
            writeNextBatch();
        });
    }
}
