package io.quorate.consensus.statemachine;

import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topology;
import io.quorate.model.claims.Claim;
import io.quorate.model.claims.ClaimPriority;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.jobs.JobCluster;
import io.quorate.model.jobs.JobStep;
import io.quorate.model.jobs.WorkState;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides which work may change a server: work may run unless a {@link Claim} of its own or a higher
 * {@link ClaimPriority} covers its servers. Operations and jobs ask before they start and again before each change, so a
 * higher claim pre-empts them at the next step. docs/internals/reconciler.md lists the repairs that ask less often.
 */
public final class Claims {

    private Claims() {}

    /** The highest claim that keeps the work from changing these servers of the cluster; empty if it may. */
    public static Optional<Claim> obstacle(
            ReplicatedState state,
            ClaimPriority wanted,
            Topology cluster,
            Collection<InstanceKey> servers,
            Instant now) {
        return obstacles(state, wanted, cluster, servers, now).findFirst();
    }

    /** All such claims, those of recoveries first. An operation's own locks are among them. */
    public static Stream<Claim> obstacles(
            ReplicatedState state,
            ClaimPriority wanted,
            Topology cluster,
            Collection<InstanceKey> servers,
            Instant now) {
        Stream<Claim> ofRecoveries = state.recoveries().claiming(cluster, servers).stream()
                .map(Claim::of)
                .filter(claim -> claim.covers(cluster) || !Collections.disjoint(claim.servers(), servers));
        return Stream.concat(ofRecoveries, servers.stream().flatMap(server -> onServer(state, server, now)))
                .filter(claim -> claim.blocks(wanted))
                // JobTransitions lets only one job hold a cluster, so a job can meet no job's claim but its own.
                .filter(claim -> wanted != ClaimPriority.JOB || claim.priority() != ClaimPriority.JOB);
    }

    /** As {@link #obstacle(ReplicatedState, ClaimPriority, Topology, Collection, Instant)}, for one server. */
    public static Optional<Claim> obstacle(
            ReplicatedState state, ClaimPriority wanted, Topology cluster, InstanceKey server, Instant now) {
        return obstacle(state, wanted, cluster, List.of(server), now);
    }

    /** The running recovery, failover or takeover that claims the whole topology. */
    public static Optional<RecoveryRecord> recoveryIn(ReplicatedState state, Topology cluster) {
        return state.recoveries().claiming(cluster, List.of()).stream()
                .filter(recovery -> Claim.of(recovery).covers(cluster))
                .findFirst();
    }

    /** The running recovery whose claim names the server. For callers that know no topology of the server. */
    public static Optional<RecoveryRecord> recoveryOn(ReplicatedState state, InstanceKey server) {
        return state.recoveries().claiming(server).stream().findFirst();
    }

    /** Whether an operator has put the server in maintenance. An operation's lock does not count. */
    public static boolean isInMaintenance(ReplicatedState state, InstanceKey server, Instant now) {
        return onServer(state, server, now).anyMatch(claim -> claim.priority() == ClaimPriority.MAINTENANCE);
    }

    /** The claims on this server alone: a maintenance or an operation's lock, a job's step, and an unfinished copy. */
    public static Stream<Claim> onServer(ReplicatedState state, InstanceKey server, Instant now) {
        Stream<Claim> ofMaintenance = Stream.ofNullable(
                        state.metadata().maintenances().get(server))
                .filter(record -> record.isActiveAt(now))
                .map(Claim::of);
        Stream<Claim> ofJobs = state.jobRegistry()
                .open()
                .filter(job -> job.clusters().stream().anyMatch(work -> isWorkingOn(work, server)))
                .map(job -> Claim.of(ClaimPriority.JOB, "job " + job.id(), server));
        Stream<Claim> ofCopy = state.recordOf(server).get(PendingCopy.class).stream()
                .map(_ -> Claim.of(ClaimPriority.COPY, "an unfinished copy", server));
        return Stream.concat(ofMaintenance, Stream.concat(ofJobs, ofCopy));
    }

    /**
     * A job claims a server that it has taken out of service, but not once the server is returning or the job has
     * stopped: the job then depends on repairs or on an operator.
     */
    private static boolean isWorkingOn(JobCluster work, InstanceKey server) {
        return work.state() == WorkState.RUNNING
                && work.steps().stream()
                        .anyMatch(step -> step.state() == WorkState.RUNNING
                                && step.server().equals(server)
                                && step.effect() != JobStep.Effect.RETURNS_SERVER)
                && work.serversOutOfService().contains(server);
    }
}
