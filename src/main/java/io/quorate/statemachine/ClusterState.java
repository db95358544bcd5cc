package io.quorate.statemachine;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quorate.model.Annotations;
import io.quorate.model.ClusterDowntime;
import io.quorate.model.InstanceKey;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * All that the group of nodes agrees on, as one immutable value; the replicated log makes it, snapshots store it.
 *
 * @param fleet which servers are watched
 * @param notes what people said of servers and clusters
 * @param recoveries what was detected and what was done about it
 * @param keyValues the key-value store
 * @param registrations what scripts, agents and people registered; nothing in states that older versions stored
 * @param audits who changed what; nothing in states that older versions stored
 * @param topologies what they looked like earlier; nothing in states that older versions stored
 * @param operations which operations were asked for under which id; nothing in states that older versions stored
 * @param clusters which replication cluster is which; nothing in states that older versions stored
 * @param activatedFormat see {@link #format()}; empty in format 1
 */
public record ClusterState(
        FleetState fleet,
        Notes notes,
        RecoveryHistory recoveries,
        KeyValues keyValues,
        Registrations registrations,
        AuditHistory audits,
        TopologyHistory topologies,
        OperationBook operations,
        ClusterBook clusters,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Integer> activatedFormat) {

    public static final ClusterState EMPTY = new ClusterState(
            FleetState.EMPTY,
            Notes.EMPTY,
            RecoveryHistory.EMPTY,
            KeyValues.EMPTY,
            Registrations.EMPTY,
            AuditHistory.EMPTY,
            TopologyHistory.EMPTY,
            OperationBook.EMPTY,
            ClusterBook.EMPTY,
            Optional.empty());

    public ClusterState {
        registrations = Objects.requireNonNullElse(registrations, Registrations.EMPTY);
        audits = Objects.requireNonNullElse(audits, AuditHistory.EMPTY);
        topologies = Objects.requireNonNullElse(topologies, TopologyHistory.EMPTY);
        operations = Objects.requireNonNullElse(operations, OperationBook.EMPTY);
        clusters = Objects.requireNonNullElse(clusters, ClusterBook.EMPTY);
        activatedFormat.ifPresent(Formats::requireSupported);
    }

    /** The one of the {@link Formats} that the Raft cluster has switched to; never decreases. */
    public int format() {
        return activatedFormat.orElse(Formats.V1);
    }

    ClusterState withFormat(int format) {
        return format <= format()
                ? this
                : new ClusterState(
                        fleet,
                        notes,
                        recoveries,
                        keyValues,
                        registrations,
                        audits,
                        topologies,
                        operations,
                        clusters,
                        Optional.of(format));
    }

    /** What is said of each server of a cluster, in the form a topology carries. */
    public Function<InstanceKey, Annotations> annotationsIn(String clusterName) {
        Optional<ClusterDowntime> ofAll = clusters.of(clusterName).flatMap(ClusterBook.Entry::downtime);
        return key -> notes.annotationsOf(key, ofAll);
    }

    ClusterState with(FleetState newFleet) {
        return new ClusterState(
                newFleet,
                notes,
                recoveries,
                keyValues,
                registrations,
                audits,
                topologies,
                operations,
                clusters,
                activatedFormat);
    }

    ClusterState with(Notes newNotes) {
        return new ClusterState(
                fleet,
                newNotes,
                recoveries,
                keyValues,
                registrations,
                audits,
                topologies,
                operations,
                clusters,
                activatedFormat);
    }

    ClusterState with(RecoveryHistory newRecoveries) {
        return new ClusterState(
                fleet,
                notes,
                newRecoveries,
                keyValues,
                registrations,
                audits,
                topologies,
                operations,
                clusters,
                activatedFormat);
    }

    ClusterState with(KeyValues newKeyValues) {
        return new ClusterState(
                fleet,
                notes,
                recoveries,
                newKeyValues,
                registrations,
                audits,
                topologies,
                operations,
                clusters,
                activatedFormat);
    }

    ClusterState with(Registrations newRegistrations) {
        return new ClusterState(
                fleet,
                notes,
                recoveries,
                keyValues,
                newRegistrations,
                audits,
                topologies,
                operations,
                clusters,
                activatedFormat);
    }

    ClusterState with(AuditHistory newAudits) {
        return new ClusterState(
                fleet,
                notes,
                recoveries,
                keyValues,
                registrations,
                newAudits,
                topologies,
                operations,
                clusters,
                activatedFormat);
    }

    ClusterState with(TopologyHistory newTopologies) {
        return new ClusterState(
                fleet,
                notes,
                recoveries,
                keyValues,
                registrations,
                audits,
                newTopologies,
                operations,
                clusters,
                activatedFormat);
    }

    ClusterState with(OperationBook newOperations) {
        return new ClusterState(
                fleet,
                notes,
                recoveries,
                keyValues,
                registrations,
                audits,
                topologies,
                newOperations,
                clusters,
                activatedFormat);
    }

    ClusterState with(ClusterBook newClusters) {
        return new ClusterState(
                fleet,
                notes,
                recoveries,
                keyValues,
                registrations,
                audits,
                topologies,
                operations,
                newClusters,
                activatedFormat);
    }
}
