package io.quorate.control.act.jobs;

import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.JobChange;
import io.quorate.consensus.statemachine.JobRegistry;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.operations.executor.LeaderLease;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.model.Verdict;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobCluster;
import io.quorate.model.jobs.JobSchedule;
import io.quorate.model.jobs.JobState;
import io.quorate.model.jobs.WorkState;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and expires scheduled jobs on the leader, and starts a {@link ClusterWorker} wherever a job has work. While
 * all jobs have ended, it has no timer and no thread. Thread-safe.
 */
public final class JobRunner {

    private static final Logger LOG = LoggerFactory.getLogger(JobRunner.class);

    private static final Duration TICK_INTERVAL = Duration.ofMillis(500);

    private final JobServices services;
    private final ReplicatedLog log;
    private final Tasks tasks;
    private final JobAudit audit;

    /** The ID of the job that has a worker on this node, by cluster ID. */
    private final Map<String, Long> workers = new ConcurrentHashMap<>();

    private final AtomicBoolean isTickQueued = new AtomicBoolean();
    private final AtomicBoolean isTimerSet = new AtomicBoolean();
    private volatile JobRegistry lastApplied = JobRegistry.EMPTY;
    private volatile boolean isStopped;

    public JobRunner(JobServices services) {
        this.services = services;
        this.log = services.recovery().log();
        this.tasks = services.recovery().tasks();
        this.audit = new JobAudit(services.recovery().audit(), tasks.instant());
    }

    /** Call once, when the findings are available. */
    public void start() {
        log.onApplied(this::onApplied);
        onApplied(log.state());
    }

    /** No job changes a server after this call. The next leader continues the jobs. */
    public void stop() {
        isStopped = true;
    }

    @SuppressWarnings("ReferenceEquality") // An unchanged registry is the same object.
    private void onApplied(ReplicatedState state) {
        if (state.jobRegistry() != lastApplied) {
            lastApplied = state.jobRegistry();
            requestTick();
        }
    }

    private void requestTick() {
        if (!isStopped && isTickQueued.compareAndSet(false, true)) {
            submit(() -> tasks.execute(() -> {
                isTickQueued.set(false);
                tick();
            }));
        }
    }

    /** Does not block. */
    private synchronized void tick() {
        if (isStopped) {
            return;
        }
        JobRegistry registry = services.registry();
        if (registry.open().findAny().isPresent() && isTimerSet.compareAndSet(false, true)) {
            submit(() -> tasks.schedule(TICK_INTERVAL, () -> {
                isTimerSet.set(false);
                tick();
            }));
        }
        boolean isLeader = log.leadership().isLeader();
        audit.update(registry, isLeader);
        if (isLeader) {
            Instant now = tasks.instant();
            registry.open().forEach(job -> advance(registry, job, now));
        }
    }

    private void advance(JobRegistry registry, Job job, Instant now) {
        JobSchedule schedule = job.request().schedule().orElse(null);
        // A stopped job does not expire, so that it keeps its finding until an operator has seen the reason.
        if (schedule != null && job.hasMissedStartAt(now) && job.state() != JobState.STOPPED) {
            var _ = log.propose(new JobChange.ExpireJob(job.id(), describeMiss(registry, job, schedule), now));
        } else if (schedule != null && job.state() == JobState.SCHEDULED) {
            if (!now.isBefore(schedule.at())) {
                var _ = log.propose(new JobChange.ReleaseJob(job.id(), now));
            }
        } else {
            services.definitionOf(job.kind()).ifPresent(definition -> startWorkers(registry, job, definition));
        }
    }

    private static String describeMiss(JobRegistry registry, Job job, JobSchedule schedule) {
        String cause = switch (job.state()) {
            case PAUSED -> "the job was paused";
            case SCHEDULED -> "no leader could start the job";
            default ->
                job.clusters().stream()
                        .flatMap(work -> registry.holderOf(work.clusterId()).stream())
                        .findFirst()
                        .map(other -> other.label() + " was working on the cluster")
                        .orElse("the checks before the first step did not pass in time");
        };
        return "the job was due at " + schedule.localTime() + " and did not start within "
                + schedule.window().toSeconds() + " s: " + cause;
    }

    private void startWorkers(JobRegistry registry, Job job, JobDefinition definition) {
        long busy = job.clusters().stream()
                .filter(work -> work.state() == WorkState.RUNNING || hasWorker(job, work))
                .count();
        Set<String> heldClusterIds = registry.open()
                .filter(other -> other.id() != job.id())
                .flatMap(other -> other.clusters().stream())
                .filter(JobCluster::isHeld)
                .map(JobCluster::clusterId)
                .collect(Collectors.toSet());
        for (JobCluster work : job.clusters()) {
            if (workers.containsKey(work.clusterId())) {
                continue;
            }
            if (work.needsCleanUp() || (job.mayRun(work) && work.state() == WorkState.RUNNING)) {
                startWorker(job, work, definition);
            } else if (job.mayRun(work)
                    && busy < job.request().concurrency()
                    && !heldClusterIds.contains(work.clusterId())) {
                busy++;
                startWorker(job, work, definition);
            }
        }
    }

    private boolean hasWorker(Job job, JobCluster work) {
        return Long.valueOf(job.id()).equals(workers.get(work.clusterId()));
    }

    private void startWorker(Job job, JobCluster work, JobDefinition definition) {
        StepGuard guard = LeaderLease.acquire(log).and(() -> Verdict.refusedIf(isStopped, "this node is stopping"));
        ClusterWorker worker = new ClusterWorker(
                new JobClusterContext.Assignment(services, job.id(), work.clusterId(), guard), definition);
        workers.put(work.clusterId(), job.id());
        submit(() -> tasks.execute(() -> run(worker, job, work)));
    }

    private void run(ClusterWorker worker, Job job, JobCluster work) {
        try {
            worker.run();
        } catch (JobInterrupted e) {
            // Only the timer starts the next worker, so that a lasting cause cannot make a busy loop.
            LOG.info("The work of {} on {} was interrupted: {}", job.label(), work.alias(), e.getMessage());
            return;
        } catch (RuntimeException e) {
            if (!isStopped) {
                LOG.warn("The work of {} on {} failed, and will be tried again", job.label(), work.alias(), e);
            }
            return;
        } finally {
            workers.remove(work.clusterId());
        }
        requestTick();
    }

    private void submit(Runnable submission) {
        try {
            submission.run();
        } catch (RejectedExecutionException nodeIsStopping) {
            isStopped = true;
        }
    }
}
