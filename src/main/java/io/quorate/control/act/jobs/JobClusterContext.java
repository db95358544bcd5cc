package io.quorate.control.act.jobs;

import io.quorate.base.concurrent.Deadline;
import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.log.ChangeRejected;
import io.quorate.consensus.log.LogUnavailable;
import io.quorate.consensus.log.OutcomeUnknown;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.Claims;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.jobs.plan.ClusterSnapshot;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Verdict;
import io.quorate.model.claims.Claim;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobCluster;
import io.quorate.model.jobs.JobState;
import java.time.Duration;
import java.util.Optional;

/** One job's access to one cluster, during one leadership. */
class JobClusterContext implements JobContext {

    static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

    /** How long to wait for a majority to confirm the leadership after a pause of this node. */
    private static final Duration LEASE_TIMEOUT = Duration.ofSeconds(5);

    /** Which job works on which cluster, and the guard that ends with the leadership. */
    record Assignment(JobServices services, long jobId, String clusterId, StepGuard guard) {}

    final Assignment assignment;
    final Tasks tasks;
    private final boolean endsOnCancel;

    /** @param endsOnCancel false for work that must also run once the job is cancelled */
    JobClusterContext(Assignment assignment, boolean endsOnCancel) {
        this.assignment = assignment;
        this.tasks = assignment.services().recovery().tasks();
        this.endsOnCancel = endsOnCancel;
    }

    @Override
    public Job job() {
        return assignment
                .services()
                .registry()
                .find(assignment.jobId())
                .orElseThrow(() -> new JobInterrupted("the job is no longer stored"));
    }

    @Override
    public JobCluster work() {
        return job().cluster(assignment.clusterId()).orElseThrow();
    }

    Optional<ClusterView> view() {
        return assignment.services().readModel().view().clusterById(assignment.clusterId());
    }

    @Override
    public Optional<ClusterSnapshot> cluster() {
        return view().flatMap(assignment.services()::snapshotOf);
    }

    @Override
    public RecoveryServices services() {
        return assignment.services().recovery();
    }

    @Override
    public StepGuard guard() {
        return assignment.guard();
    }

    @Override
    public void checkNotInterrupted() {
        requireLease();
        JobState state = job().state();
        if (state.hasEnded() || (endsOnCancel && state == JobState.CANCELLING)) {
            throw new JobInterrupted("the state of the job is " + state.apiName());
        }
    }

    private void requireLease() {
        Deadline deadline = tasks.deadline(LEASE_TIMEOUT);
        while (guard().check() instanceof Verdict.Unknown && !deadline.isExpired()) {
            tasks.sleep(POLL_INTERVAL);
        }
        guard().check().objection().ifPresent(reason -> {
            throw new JobInterrupted(reason);
        });
    }

    @Override
    public void sleep(Duration duration) {
        Deadline deadline = tasks.deadline(duration);
        checkNotInterrupted();
        while (!deadline.isExpired()) {
            Duration remaining = deadline.remaining();
            tasks.sleep(remaining.compareTo(POLL_INTERVAL) < 0 ? remaining : POLL_INTERVAL);
            checkNotInterrupted();
        }
    }

    @Override
    public Optional<Observation> probe(InstanceKey server) {
        return tasks.await(assignment.services().prober().apply(server), PROBE_TIMEOUT);
    }

    /** A cancelled job may still commit, so that it can record what it has done. */
    @Override
    public Outcome commit(Change change) {
        requireLease();
        try {
            return tasks.await(services().log().propose(change));
        } catch (ChangeRejected e) {
            return Outcome.refused(String.valueOf(e.getMessage()));
        } catch (LogUnavailable | OutcomeUnknown e) {
            throw new JobInterrupted(String.valueOf(e.getMessage()));
        }
    }

    /** A recovery, failover or takeover that is running in the cluster. */
    Optional<RecoveryRecord> runningRecovery() {
        ReplicatedState state = services().log().state();
        return view().flatMap(cluster -> Claims.recoveryIn(state, cluster.topology()))
                .or(() -> Claims.recoveryOn(state, work().expectedPrimary()));
    }

    Verdict checkNoRecovery() {
        return runningRecovery()
                .map(recovery -> Verdict.refused(Claim.of(recovery).describe()))
                .orElseGet(Verdict::allowed);
    }
}
