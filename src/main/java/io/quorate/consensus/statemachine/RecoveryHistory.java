package io.quorate.consensus.statemachine;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.model.DetectionRecord;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryCost;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryStep;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topology;
import io.quorate.model.claims.Claim;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pcollections.PSequence;

/**
 * The failure detections, recoveries and recovery steps, oldest first, limited by the configured retention and by
 * count.
 *
 * @param areRecoveriesDisabled whether automatic recoveries are disabled globally
 * @param nextId the ID of the next detection or step
 * @param recoverySequence the ID of the next recovery; 0 before log format 5, while recoveries use {@code nextId}. Read
 *     {@link #nextRecoveryId()} instead, which works in both cases.
 * @param statuses the stored server statuses; empty until the state has been migrated from log format 1. Read
 *     {@link #serverStatuses()} instead, which works in both cases.
 */
public record RecoveryHistory(
        List<DetectionRecord> detections,
        List<RecoveryRecord> recoveries,
        List<RecoveryStep> steps,
        @JsonProperty("areDisabled") boolean areRecoveriesDisabled,
        long nextId,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) long recoverySequence,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<ServerStatuses> statuses) {

    static final int MAX_DETECTIONS = 5_000;
    static final int MAX_RECOVERIES = 2_000;
    static final int MAX_STEPS = 40_000;

    /** An outage of more servers than this is large. */
    public static final int LARGE_OUTAGE_SERVERS = 10;

    private static final Duration LARGE_OUTAGE_PERIOD = Duration.ofSeconds(10);

    /** The index key of all running recoveries. */
    private static final Object RUNNING = true;

    public static final RecoveryHistory EMPTY =
            new RecoveryHistory(List.of(), List.of(), List.of(), false, 1, 0, Optional.empty());

    public RecoveryHistory {
        detections = IndexedList.of(detections, RecoveryHistory::detectionKeys);
        recoveries = IndexedList.of(recoveries, RecoveryHistory::recoveryKeys);
        steps = PersistentCollections.list(steps);
    }

    private static List<?> detectionKeys(DetectionRecord detection) {
        return List.of(detection.failure().key());
    }

    /** An index key for a server or a cluster name that a running recovery claims. */
    private record Claimed(Object target) {}

    /** The index keys of a recovery: its UID, its failed server, its successor, and its claim while it runs. */
    private static Set<Object> recoveryKeys(RecoveryRecord recovery) {
        Set<Object> keys =
                new HashSet<>(List.of(recovery.uid(), recovery.failure().key()));
        recovery.successor().ifPresent(keys::add);
        if (recovery.isRunning()) {
            keys.add(RUNNING);
            keys.add(new Claimed(recovery.failure().clusterName()));
            Claim.serversOf(recovery).forEach(server -> keys.add(new Claimed(server)));
        }
        return keys;
    }

    private IndexedList<RecoveryRecord> indexedRecoveries() {
        return IndexedList.of(recoveries, RecoveryHistory::recoveryKeys);
    }

    private IndexedList<DetectionRecord> indexedDetections() {
        return IndexedList.of(detections, RecoveryHistory::detectionKeys);
    }

    /** The recoveries that have not ended, oldest first. */
    public List<RecoveryRecord> running() {
        return indexedRecoveries().find(RUNNING);
    }

    /**
     * Whether the recoveries of so many failed servers have just begun that other work should give way to them. An
     * older recovery that still runs does not count, because it is waiting for a server or a hook, and uses no CPU
     * time.
     */
    public boolean isLargeOutage(Instant now) {
        Set<InstanceKey> failedServers = new HashSet<>();
        for (int i = recoveries.size() - 1; i >= 0 && failedServers.size() <= LARGE_OUTAGE_SERVERS; i--) {
            RecoveryRecord recovery = recoveries.get(i);
            if (Duration.between(recovery.startedAt(), now).abs().compareTo(LARGE_OUTAGE_PERIOD) > 0) {
                break;
            }
            if (!recovery.isPlanned()) {
                failedServers.add(recovery.failure().key());
            }
        }
        return failedServers.size() > LARGE_OUTAGE_SERVERS;
    }

    /** The running recoveries whose claim names this server, oldest first. */
    public List<RecoveryRecord> claiming(InstanceKey server) {
        return indexedRecoveries().find(new Claimed(server));
    }

    /** The running recoveries whose claim names the topology, one of its members or one of these servers, oldest first. */
    List<RecoveryRecord> claiming(Topology cluster, Collection<InstanceKey> servers) {
        if (running().isEmpty()) {
            return List.of();
        }
        List<RecoveryRecord> found = new ArrayList<>(indexedRecoveries().find(new Claimed(cluster.name())));
        cluster.members().forEach(member -> found.addAll(claiming(member.key())));
        servers.forEach(server -> found.addAll(claiming(server)));
        Map<Long, RecoveryRecord> byId = new TreeMap<>();
        found.forEach(recovery -> byId.put(recovery.id(), recovery));
        return List.copyOf(byId.values());
    }

    /** The recoveries in which the server failed or was the successor, oldest first. */
    public List<RecoveryRecord> involving(InstanceKey server) {
        return indexedRecoveries().find(server);
    }

    /**
     * The status of each server. Until the statuses have been migrated from log format 1, this derives them by scanning
     * the history, so do not call it for every probe.
     */
    public ServerStatuses serverStatuses() {
        return statuses.orElseGet(() -> StatusMigration.derive(recoveries, steps));
    }

    public long nextRecoveryId() {
        return hasRecoverySequence() ? recoverySequence : nextId;
    }

    /** From now on, recoveries are numbered consecutively, starting above every ID used so far. */
    RecoveryHistory withRecoverySequence() {
        return new RecoveryHistory(
                detections, recoveries, steps, areRecoveriesDisabled, nextId, nextRecoveryId(), statuses);
    }

    public boolean hasRecoverySequence() {
        return recoverySequence > 0;
    }

    RecoveryHistory with(ServerStatuses newStatuses) {
        return new RecoveryHistory(
                detections,
                recoveries,
                steps,
                areRecoveriesDisabled,
                nextId,
                recoverySequence,
                Optional.of(newStatuses));
    }

    /**
     * Updates the stored statuses. Does nothing until they have been migrated from log format 1, so that all nodes of a
     * mixed-version Raft cluster keep the same state.
     */
    RecoveryHistory withStatuses(UnaryOperator<ServerStatuses> change) {
        return statuses.map(change).map(this::with).orElse(this);
    }

    private boolean mustRetain(RecoveryRecord recovery) {
        return recovery.isRunning()
                || statuses.filter(storedStatuses -> storedStatuses.hasReplicaToRepoint(recovery.uid()))
                        .isPresent();
    }

    public Optional<RecoveryRecord> recovery(String uid) {
        return indexedRecoveries().find(uid).stream().findFirst();
    }

    /**
     * Fills in a missing intent (the recorded plan of a recovery) from the interrupted recovery that this recovery
     * replaced. The intent is missing if this recovery was itself interrupted after it was registered, but before it
     * committed its own intent.
     */
    public RecoveryRecord withInheritedIntent(RecoveryRecord recovery) {
        return attemptsUpTo(recovery).stream()
                .flatMap(attempt -> attempt.intent().stream())
                .reduce((earlier, later) -> later)
                .map(recovery::withIntent)
                .orElse(recovery);
    }

    /** The interrupted recoveries that this one resumes, oldest first, and then the recovery itself. */
    public List<RecoveryRecord> attemptsUpTo(RecoveryRecord recovery) {
        return Stream.concat(
                        involving(recovery.failure().key()).stream()
                                .filter(earlier -> isReplacedBy(earlier, recovery))
                                .limit(1)
                                .flatMap(replaced -> attemptsUpTo(replaced).stream()),
                        Stream.of(recovery))
                .toList();
    }

    /** {@link RecoveryChange.ReplaceRecovery} ends one recovery and starts the next, with the same failure and time. */
    private static boolean isReplacedBy(RecoveryRecord earlier, RecoveryRecord later) {
        return earlier.id() < later.id()
                && earlier.ended().equals(Optional.of(later.startedAt()))
                && earlier.failure().equals(later.failure());
    }

    /**
     * The start time of the failover that set this status. Empty if a planned takeover set the status, if the status is
     * resolved, or if the recovery record has expired.
     */
    public Optional<Instant> failoverStart(ServerStatus status) {
        return recovery(status.recoveryUid())
                .filter(recovery -> recovery.kind() != RecoveryKind.TAKEOVER && status.isUnresolved())
                .map(RecoveryRecord::startedAt);
    }

    /** The ended failovers and takeovers of this primary from the given recovery on, oldest first. */
    public List<RecoveryRecord> endedAttemptsSince(InstanceKey primary, long firstId) {
        return involving(primary).stream()
                .filter(recovery -> recovery.id() >= firstId
                        && !recovery.isRunning()
                        && recovery.kind().replacesPrimary()
                        && recovery.failure().key().equals(primary))
                .toList();
    }

    /** The server that has replaced this primary in a failover or takeover that ended after the given time. */
    public Optional<InstanceKey> successorSince(InstanceKey primary, Instant time) {
        return involving(primary).stream()
                .filter(recovery -> recovery.kind().replacesPrimary()
                        && recovery.failure().key().equals(primary))
                .filter(recovery -> recovery.ended().filter(time::isBefore).isPresent())
                .flatMap(recovery -> recovery.successor().stream())
                .findFirst();
    }

    /** Finds a recovery by its UID, or by the numeric ID that messages show. */
    public Optional<RecoveryRecord> byUidOrNumber(String text) {
        return recovery(text)
                .or(() -> recoveries.stream()
                        .filter(r -> Long.toString(r.id()).equals(text))
                        .findFirst());
    }

    /**
     * The steps recorded under this recovery UID, oldest first. Steps of a detection with the same UID are included.
     */
    public List<RecoveryStep> stepsOf(String uid) {
        return steps.stream().filter(s -> s.recoveryUid().equals(uid)).toList();
    }

    /**
     * The recovery that currently blocks an automatic recovery of this kind for this server; empty if there is none.
     */
    public Optional<RecoveryRecord> blockerOf(
            RecoveryKind kind, InstanceKey failedServer, String clusterName, Instant now) {
        return recoveries.stream()
                .filter(r -> r.mayBlockAt(now) && r.blocks(kind, failedServer, clusterName))
                .findFirst();
    }

    /** The server's detections, oldest first. */
    public List<DetectionRecord> detectionsOf(InstanceKey failedServer) {
        return indexedDetections().find(failedServer);
    }

    /** Returns the server's active detection whose {@code isActionable()} equals {@code actionable}. */
    public Optional<DetectionRecord> activeDetection(InstanceKey failedServer, boolean actionable, Instant now) {
        return indexedDetections().find(failedServer).stream()
                .filter(d -> d.isActiveAt(now) && d.isActionable() == actionable)
                .findFirst();
    }

    RecoveryHistory withDetection(DetectionRecord added) {
        IndexedList<DetectionRecord> updatedDetections = indexedDetections().plus(added);
        if (updatedDetections.size() > MAX_DETECTIONS) {
            updatedDetections = updatedDetections.minus(0);
        }
        return new RecoveryHistory(
                updatedDetections, recoveries, steps, areRecoveriesDisabled, nextId + 1, recoverySequence, statuses);
    }

    RecoveryHistory withRecovery(RecoveryRecord added) {
        return new RecoveryHistory(
                detections,
                appendRecovery(added),
                steps,
                areRecoveriesDisabled,
                hasRecoverySequence() ? nextId : nextId + 1,
                hasRecoverySequence() ? recoverySequence + 1 : 0,
                statuses);
    }

    /**
     * Appends a recovery. If the list is then over its limit, drops the oldest recovery that has ended and has no
     * replica left to repoint.
     */
    private List<RecoveryRecord> appendRecovery(RecoveryRecord added) {
        IndexedList<RecoveryRecord> updatedRecoveries = indexedRecoveries().plus(added);
        if (updatedRecoveries.size() <= MAX_RECOVERIES) {
            return updatedRecoveries;
        }
        for (int i = 0; i < updatedRecoveries.size(); i++) {
            if (!mustRetain(updatedRecoveries.get(i))) {
                return updatedRecoveries.minus(i);
            }
        }
        return updatedRecoveries;
    }

    RecoveryHistory withStep(String uid, Instant at, String message) {
        RecoveryStep step = new RecoveryStep(nextId, uid, at, message);
        return new RecoveryHistory(
                detections,
                recoveries,
                appendBounded(steps, step, MAX_STEPS),
                areRecoveriesDisabled,
                nextId + 1,
                recoverySequence,
                statuses);
    }

    RecoveryHistory withRecoveries(Predicate<RecoveryRecord> filter, UnaryOperator<RecoveryRecord> change) {
        List<RecoveryRecord> changed = indexedRecoveries().withChanged(filter, change);
        return new RecoveryHistory(
                detections, changed, steps, areRecoveriesDisabled, nextId, recoverySequence, statuses);
    }

    /** States the cost of an ended recovery, and of the interrupted ones that it has resumed. */
    RecoveryHistory withCost(RecoveryRecord recovery, RecoveryCost cost) {
        Set<String> uids =
                attemptsUpTo(recovery).stream().map(RecoveryRecord::uid).collect(Collectors.toSet());
        return withRecoveries(r -> uids.contains(r.uid()), r -> r.withCorrectedResult(result -> result.withCost(cost)));
    }

    RecoveryHistory withDetections(Predicate<DetectionRecord> filter, UnaryOperator<DetectionRecord> change) {
        List<DetectionRecord> changed = indexedDetections().withChanged(filter, change);
        return new RecoveryHistory(
                changed, recoveries, steps, areRecoveriesDisabled, nextId, recoverySequence, statuses);
    }

    RecoveryHistory withDisabled(boolean disabled) {
        return new RecoveryHistory(detections, recoveries, steps, disabled, nextId, recoverySequence, statuses);
    }

    /**
     * Removes the records before {@code cutoff}. Detections and recoveries that are within their block period
     * are kept, as are recoveries that are running or still have a replica to repoint.
     */
    RecoveryHistory withoutOlderThan(Instant cutoff, Instant now) {
        List<RecoveryRecord> keptRecoveries = recoveries.stream()
                .filter(r -> !r.startedAt().isBefore(cutoff) || r.isActiveAt(now) || mustRetain(r))
                .toList();
        List<DetectionRecord> keptDetections = detections.stream()
                .filter(d -> d.isActiveAt(now) || !d.startedAt().isBefore(cutoff))
                .toList();
        Set<String> keptUids = keptRecoveries.stream().map(RecoveryRecord::uid).collect(Collectors.toSet());
        List<RecoveryStep> keptSteps = steps.stream()
                .filter(s -> !s.at().isBefore(cutoff) || keptUids.contains(s.recoveryUid()))
                .toList();
        return new RecoveryHistory(
                keptDetections, keptRecoveries, keptSteps, areRecoveriesDisabled, nextId, recoverySequence, statuses);
    }

    /** If the list is full, drops the oldest element regardless of the retention, to keep snapshots small. */
    private static <T> List<T> appendBounded(List<T> list, T added, int maxSize) {
        PSequence<T> updatedList = PersistentCollections.list(list).plus(added);
        return updatedList.size() > maxSize ? updatedList.minus(0) : updatedList;
    }
}
