package io.quorate.consensus.statemachine;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.consensus.statemachine.tags.TagText;
import io.quorate.model.Annotations;
import io.quorate.model.ClusterDowntime;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecordEntry;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.intent.ClusterIntent;
import io.quorate.model.intent.ClusterRecord;
import io.quorate.model.intent.WritesIntent;
import io.quorate.model.intent.WritesToRestore;
import java.util.HashSet;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The whole replicated state, as one immutable value. It results from applying the Raft log, and is stored in
 * snapshots. States from older
 * versions may lack {@code registrations} and the components after it, which then default to empty.
 *
 * @param fleet the monitored servers
 * @param metadata downtimes, maintenance locks, promotion rules, tags and name overrides
 * @param recoveries failure detections and recoveries
 * @param keyValues the key-value store
 * @param registrations pools, host attributes, Pseudo-GTID injections and access tokens
 * @param audits the audit history
 * @param topologies earlier topologies
 * @param operations the requested operations by request ID
 * @param clusters the identities and settings of replication clusters
 * @param activatedFormat the log format that was last activated; empty while format 1 is in use
 * @param alerts empty until an alert state is stored, which needs format 4; read {@link #alertState()} instead
 * @param jobs empty until a job is stored, which needs format 6; read {@link #jobRegistry()} instead
 * @param intents empty while no cluster has an intent, which needs format 7; read {@link #clusterIntents()} instead
 */
public record ReplicatedState(
        FleetState fleet,
        @JsonProperty("notes") ServerMetadata metadata,
        RecoveryHistory recoveries,
        KeyValues keyValues,
        Registrations registrations,
        AuditHistory audits,
        TopologyHistory topologies,
        OperationRegistry operations,
        ClusterRegistry clusters,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Integer> activatedFormat,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<AlertState> alerts,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<JobRegistry> jobs,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<ClusterIntents> intents) {

    public static final ReplicatedState EMPTY = new ReplicatedState(
            FleetState.EMPTY,
            ServerMetadata.EMPTY,
            RecoveryHistory.EMPTY,
            KeyValues.EMPTY,
            Registrations.EMPTY,
            AuditHistory.EMPTY,
            TopologyHistory.EMPTY,
            OperationRegistry.EMPTY,
            ClusterRegistry.EMPTY,
            Optional.empty());

    public ReplicatedState {
        registrations = Objects.requireNonNullElse(registrations, Registrations.EMPTY);
        audits = Objects.requireNonNullElse(audits, AuditHistory.EMPTY);
        topologies = Objects.requireNonNullElse(topologies, TopologyHistory.EMPTY);
        operations = Objects.requireNonNullElse(operations, OperationRegistry.EMPTY);
        clusters = Objects.requireNonNullElse(clusters, ClusterRegistry.EMPTY);
        activatedFormat.ifPresent(Formats::requireSupported);
    }

    /** Creates a state without alerts, jobs and intents. */
    public ReplicatedState(
            FleetState fleet,
            ServerMetadata metadata,
            RecoveryHistory recoveries,
            KeyValues keyValues,
            Registrations registrations,
            AuditHistory audits,
            TopologyHistory topologies,
            OperationRegistry operations,
            ClusterRegistry clusters,
            Optional<Integer> activatedFormat) {
        this(
                fleet,
                metadata,
                recoveries,
                keyValues,
                registrations,
                audits,
                topologies,
                operations,
                clusters,
                activatedFormat,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    public AlertState alertState() {
        return alerts.orElse(AlertState.EMPTY);
    }

    public JobRegistry jobRegistry() {
        return jobs.orElse(JobRegistry.EMPTY);
    }

    public ServerStatuses serverStatuses() {
        return recoveries.serverStatuses();
    }

    public ClusterIntents clusterIntents() {
        return intents.orElse(ClusterIntents.EMPTY);
    }

    /** The intent that has an entry for the server, or names it as the primary. */
    public Optional<ClusterIntent> intentOf(InstanceKey server) {
        return clusterIntents().changing(server).or(() -> clusterIntents().ofPrimary(server));
    }

    public ClusterRecord clusterRecord(InstanceKey primary) {
        return clusterRecord(primary, clusterIntents().ofPrimary(primary));
    }

    /** Once the recovery has published a successor, the intent is no longer kept under the server that has failed. */
    public ClusterRecord clusterRecord(RecoveryRecord recovery) {
        InstanceKey failed = recovery.failure().key();
        return clusterRecord(
                failed,
                clusterIntents()
                        .of(recovery, recoveries)
                        .or(() -> clusterIntents().ofPrimary(failed)));
    }

    private ClusterRecord clusterRecord(InstanceKey primary, Optional<ClusterIntent> stored) {
        ClusterIntent intent = stored.orElseGet(() -> ClusterIntent.empty(primary, ""));
        ServerStatuses all = recoveries.serverStatuses();
        Stream<ServerStatus> ofServers = Stream.concat(Stream.of(primary), intent.servers().keySet().stream())
                .flatMap(server -> all.of(server).stream());
        Stream<ServerStatus> leftBehind = Stream.of(primary, intent.primary()).flatMap(all::findByPrimary);
        return new ClusterRecord(
                primary,
                recordOf(primary),
                writesOf(primary),
                intent,
                Stream.concat(ofServers, leftBehind).distinct().toList());
    }

    /** Empty unless a recovery has set the server read-only as its primary. It knows only the recoveries that have ended. */
    public Optional<WritesIntent> writesOf(InstanceKey server) {
        return recordOf(server)
                .get(WritesToRestore.class)
                // Before log format 9, a reset candidate has the same tag.
                .filter(writes -> recoveries
                        .byUidOrNumber(Long.toString(writes.recoveryId()))
                        .map(recovery -> recovery.failure().key().equals(server))
                        .orElse(true))
                .map(writes -> WritesIntent.of(
                        server,
                        writes,
                        recoveries.endedAttemptsSince(server, writes.recoveryId()),
                        recoveries.serverStatuses().findByPrimary(server),
                        intentOf(server)));
    }

    /** The server's tags as the API shows them, with its record and the work on it as a candidate. */
    public SortedMap<String, String> tagsOf(InstanceKey server) {
        return ReservedTags.view(tagTextsOf(server), recordOf(server));
    }

    /** The servers that may have a tag. */
    public SortedSet<InstanceKey> taggedServers() {
        NavigableSet<InstanceKey> servers = new TreeSet<>(metadata.storedTags().keySet());
        servers.addAll(metadata.records().keySet());
        clusterIntents()
                .unfinishedServers()
                .filter(server -> !tagTextsOf(server).isEmpty())
                .forEach(servers::add);
        return servers;
    }

    private SortedMap<String, String> tagTextsOf(InstanceKey server) {
        SortedMap<String, String> stored = metadata.storedTagsOf(server);
        return clusterIntents()
                .entryOf(server)
                .flatMap(entry ->
                        recoveries.recovery(entry.recoveryUid()).flatMap(recovery -> CandidateTag.of(entry, recovery)))
                .map(shown -> ServerMetadata.plus(
                        stored, ReservedTags.of(shown.getClass()).name(), TagText.format(shown)))
                .orElse(stored);
    }

    /** The servers whose annotations differ from those in the earlier state. */
    public Set<InstanceKey> annotationsChangedSince(ReplicatedState before) {
        Set<InstanceKey> changed = metadata.changedSince(before.metadata);
        Set<InstanceKey> primaries = new HashSet<>();
        MapDifference.collectChangedKeys(
                primaries, before.clusterIntents().byPrimary(), clusterIntents().byPrimary());
        primaries.stream()
                .flatMap(primary ->
                        Stream.of(before, this).flatMap(state -> state.clusterIntents().ofPrimary(primary).stream()))
                .flatMap(intent -> intent.servers().keySet().stream())
                .filter(server -> !tagTextsOf(server).equals(before.tagTextsOf(server)))
                .forEach(changed::add);
        return changed;
    }

    public ServerRecord recordOf(InstanceKey server) {
        return metadata.recordOf(server);
    }

    /** Stores the entry in the form that every node of the current log format reads. */
    ReplicatedState withEntry(InstanceKey server, RecordEntry entry) {
        return with(
                format() >= Formats.V9
                        ? metadata.withEntry(server, entry)
                        : metadata.withTag(
                                server, ReservedTags.of(entry.getClass()).name(), TagText.format(entry)));
    }

    /** The log format in use (see {@link Formats}); never decreases. */
    public int format() {
        return activatedFormat.orElse(Formats.V1);
    }

    ReplicatedState withFormat(int format) {
        return format <= format()
                ? this
                : new ReplicatedState(
                        fleet,
                        metadata,
                        recoveries,
                        keyValues,
                        registrations,
                        audits,
                        topologies,
                        operations,
                        clusters,
                        Optional.of(format),
                        alerts,
                        jobs,
                        intents);
    }

    /** Returns a lookup for the annotations of each server in a cluster, including the cluster's downtime. */
    public Function<InstanceKey, Annotations> annotationsIn(String clusterName) {
        Optional<ClusterDowntime> clusterDowntime =
                clusters.findByNameOrMember(clusterName).flatMap(ClusterRegistry.Entry::downtime);
        return key -> metadata.annotationsOf(key, tagTextsOf(key), clusterDowntime);
    }

    ReplicatedState with(FleetState newFleet) {
        return edited(draft -> draft.fleet = newFleet);
    }

    ReplicatedState with(ServerMetadata newMetadata) {
        return edited(draft -> draft.metadata = newMetadata);
    }

    ReplicatedState with(RecoveryHistory newRecoveries) {
        return edited(draft -> draft.recoveries = newRecoveries);
    }

    ReplicatedState with(KeyValues newKeyValues) {
        return edited(draft -> draft.keyValues = newKeyValues);
    }

    ReplicatedState with(Registrations newRegistrations) {
        return edited(draft -> draft.registrations = newRegistrations);
    }

    ReplicatedState with(AuditHistory newAudits) {
        return edited(draft -> draft.audits = newAudits);
    }

    ReplicatedState with(TopologyHistory newTopologies) {
        return edited(draft -> draft.topologies = newTopologies);
    }

    ReplicatedState with(OperationRegistry newOperations) {
        return edited(draft -> draft.operations = newOperations);
    }

    ReplicatedState with(ClusterRegistry newClusters) {
        return edited(draft -> draft.clusters = newClusters);
    }

    ReplicatedState with(AlertState newAlerts) {
        return edited(draft -> draft.alerts = Optional.of(newAlerts));
    }

    ReplicatedState with(JobRegistry newJobs) {
        return edited(draft -> draft.jobs = Optional.of(newJobs));
    }

    ReplicatedState with(ClusterIntents newIntents) {
        return edited(draft -> draft.intents =
                Optional.of(newIntents).filter(all -> !all.byPrimary().isEmpty()));
    }

    private ReplicatedState edited(Consumer<Draft> change) {
        Draft draft = new Draft();
        change.accept(draft);
        return new ReplicatedState(
                draft.fleet,
                draft.metadata,
                draft.recoveries,
                draft.keyValues,
                draft.registrations,
                draft.audits,
                draft.topologies,
                draft.operations,
                draft.clusters,
                draft.activatedFormat,
                draft.alerts,
                draft.jobs,
                draft.intents);
    }

    private final class Draft {
        FleetState fleet = ReplicatedState.this.fleet;
        ServerMetadata metadata = ReplicatedState.this.metadata;
        RecoveryHistory recoveries = ReplicatedState.this.recoveries;
        KeyValues keyValues = ReplicatedState.this.keyValues;
        Registrations registrations = ReplicatedState.this.registrations;
        AuditHistory audits = ReplicatedState.this.audits;
        TopologyHistory topologies = ReplicatedState.this.topologies;
        OperationRegistry operations = ReplicatedState.this.operations;
        ClusterRegistry clusters = ReplicatedState.this.clusters;
        Optional<Integer> activatedFormat = ReplicatedState.this.activatedFormat;
        Optional<AlertState> alerts = ReplicatedState.this.alerts;
        Optional<JobRegistry> jobs = ReplicatedState.this.jobs;
        Optional<ClusterIntents> intents = ReplicatedState.this.intents;
    }
}
