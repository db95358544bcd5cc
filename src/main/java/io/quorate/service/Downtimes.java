package io.quorate.service;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.Transition;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.model.ClusterDowntime;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import io.quorate.model.Maintenance;
import io.quorate.service.api.v2.ProblemCode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Manages downtimes of servers and clusters, and maintenance locks. These can also be set for a server that has not
 * been discovered yet.
 */
public record Downtimes(FleetLookup fleet, Changes changes) {

    public static final Duration DEFAULT_LENGTH = Duration.ofMinutes(10);

    /** The owner, reason and time span of a downtime or a maintenance lock. */
    public record Period(String owner, String reason, Instant begins, Instant ends) {}

    /** A period that begins now. A length of zero selects the default. */
    public Period period(String owner, String reason, Duration length) {
        if (length.isNegative()) {
            throw Rejected.invalidParameter("duration", length.toSeconds() + "s", "a positive duration");
        }
        Instant now = fleet.now();
        return new Period(owner.strip(), reason.strip(), now, now.plus(length.isZero() ? DEFAULT_LENGTH : length));
    }

    public Optional<Downtime> downtime(ReplicatedState state, InstanceKey key) {
        return Optional.ofNullable(state.metadata().downtimes().get(key))
                .filter(downtime -> downtime.isActiveAt(fleet.now()));
    }

    public CompletionStage<Downtime> begin(Requester requester, InstanceKey key, Period period) {
        Downtime downtime = new Downtime(key, period.owner(), period.reason(), period.begins(), period.ends());
        return changes.propose(requester, new MetadataChange.BeginDowntime(downtime))
                .thenApply(state -> downtime(state, key).orElse(downtime));
    }

    /** Warns if Quorate does not monitor the server, because its name is then probably mistyped. */
    public List<String> warnings(InstanceKey key) {
        return fleet.warningsIfUnknown(key);
    }

    /** Does nothing if the server is not in downtime, and refuses if only its cluster is. */
    public CompletionStage<ReplicatedState> end(Requester requester, InstanceKey key) {
        ClusterView cluster = fleet.view().clusterOf(key).orElse(null);
        ClusterDowntime current = fleet.view()
                .member(key)
                .flatMap(member -> member.annotations().clusterDowntimeAt(fleet.now()))
                .orElse(null);
        if (cluster != null && current != null && downtime(fleet.state(), key).isEmpty()) {
            changes.authorizer().requireOperator(requester, key);
            throw new Rejected(
                    ProblemCode.REFUSED_BY_STATE,
                    key + " has no downtime of its own. Its cluster " + cluster.alias() + " has one, which "
                            + current.owner() + " has begun: " + current.reason(),
                    "End the downtime of the cluster.");
        }
        return changes.propose(requester, new MetadataChange.EndDowntime(key));
    }

    /** Sets the cluster's downtime, or ends it if {@code period} is absent. */
    public CompletionStage<ReplicatedState> setForCluster(
            Requester requester, ClusterView cluster, Optional<Period> period) {
        Optional<ClusterDowntime> downtime =
                period.map(p -> new ClusterDowntime(p.owner(), p.reason(), p.begins(), p.ends()));
        return changes.propose(
                requester, new ClusterChange.SetDowntime(FleetLookup.requireClusterId(cluster), downtime));
    }

    public Optional<Maintenance> maintenance(ReplicatedState state, InstanceKey key) {
        return Optional.ofNullable(state.metadata().maintenances().get(key))
                .filter(lock -> lock.isActiveAt(fleet.now()));
    }

    public List<Maintenance> maintenances() {
        return fleet.state().metadata().maintenances().values().stream()
                .filter(lock -> lock.isActiveAt(fleet.now()))
                .toList();
    }

    public CompletionStage<Maintenance> beginMaintenance(Requester requester, InstanceKey key, Period period) {
        Optional<Instant> ends = Optional.of(period.ends());
        Change change =
                new MetadataChange.BeginMaintenance(key, period.owner(), period.reason(), period.begins(), ends);
        Maintenance requestedLock =
                new Maintenance(0, key, period.owner(), period.reason(), period.begins(), ends, /* isLock= */ false);
        return changes.propose(requester, change)
                .thenApply(state -> maintenance(state, key).orElse(requestedLock));
    }

    /** Does nothing if the server is not in maintenance. */
    public CompletionStage<ReplicatedState> endMaintenance(Requester requester, InstanceKey key) {
        return maintenance(fleet.state(), key)
                .map(lock -> changes.apply(requester, new MetadataChange.EndMaintenance(lock.id()))
                        .thenApply(Transition::state))
                .orElseGet(() -> CompletableFuture.completedFuture(fleet.state()));
    }

    /** Does nothing if no lock has this ID. */
    public CompletionStage<Long> endMaintenance(Requester requester, long id) {
        return changes.proposeAll(requester, List.of(new MetadataChange.EndMaintenance(id)));
    }
}
