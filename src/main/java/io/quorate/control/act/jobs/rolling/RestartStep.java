package io.quorate.control.act.jobs.rolling;

import io.quorate.adapters.hooks.HookOutcome;
import io.quorate.adapters.hooks.ServerRestart;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.base.concurrent.Tasks;
import io.quorate.config.hooks.HookPoint;
import io.quorate.control.act.jobs.StepContext;
import io.quorate.control.act.jobs.plan.rolling.RollingOptions;
import io.quorate.control.act.jobs.plan.rolling.TargetVersion;
import io.quorate.control.act.jobs.rolling.RestartProgress.Request;
import io.quorate.control.act.operations.executor.StepOutcome;
import io.quorate.control.act.operations.plan.SettingStep;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drains a replica and restarts it. The server's start time is committed before the restart, and only another start time
 * ends the step. A new leader therefore knows whether the restart has happened.
 *
 * <p>Once the restart has been requested, the step goes on even if the primary fails: it only waits, and sets the server
 * read-only.
 */
final class RestartStep {

    private static final Logger LOG = LoggerFactory.getLogger(RestartStep.class);

    /** A hook that an earlier leader started may restart its server more than once, for example during an upgrade. */
    private static final Duration UPTIME_AFTER_UNWATCHED_HOOK = Duration.ofSeconds(15);

    private static final String REMEDY =
            "read its error log; start or upgrade the server by hand if necessary, and resume the job";

    private final StepContext context;
    private final Tasks tasks;
    private final Servers servers;
    private final RollingOptions options;
    private final Drain drain;
    private final RestartHooks hooks;
    private final InstanceKey key;

    /** The server as last probed, if it had restarted by then. */
    private Optional<Instance> restarted = Optional.empty();

    RestartStep(StepContext context, Servers servers, RollingOptions options, Drain drain, RestartHooks hooks) {
        this.context = context;
        this.tasks = context.services().tasks();
        this.servers = servers;
        this.options = options;
        this.drain = drain;
        this.hooks = hooks;
        this.key = context.step().server();
    }

    String run() throws StepFailed {
        if (progress().request().isPresent()) {
            awaitEarlierAttempt(progress().request().get());
        }
        if (!isDone()) {
            drain.run();
            restart();
        }
        String version = restarted.orElseThrow().version().toString();
        if (!isDone()) {
            throw new StepFailed(key + " has restarted, but runs " + version + " instead of "
                    + options.version().orElseThrow() + "; correct RestartProcesses or upgrade the server by hand,"
                    + " and resume the job");
        }
        return key + " has restarted, and runs " + version;
    }

    /** Waits until the outcome of the request is known, and its hook can no longer act. */
    private void awaitEarlierAttempt(Request request) throws StepFailed {
        OutOfService outOfService = new OutOfService(context);
        outOfService.tag(key);
        outOfService.beginDowntime(key, RollingRestart.downtime(options));
        Deadline deadline = tasks.deadline(options.timeout().plus(UPTIME_AFTER_UNWATCHED_HOOK));
        servers.await(deadline, "start the server, and resume the job", () -> {
            if (isNewProcess(probeNewProcess()) && restarted.isEmpty()) {
                return new Wait.Pending(key + " has not come back");
            }
            boolean mayHookAct = isDone()
                    ? restarted.orElseThrow().uptime().compareTo(UPTIME_AFTER_UNWATCHED_HOOK) < 0
                    : tasks.instant().isBefore(request.at().plus(options.timeout()));
            return Wait.overIf(
                    !(request.mayHookBeRunning() && mayHookAct),
                    "the hook of an earlier attempt may still be running on " + key);
        });
        if (isDone() && request.mayHookBeRunning()) {
            context.record(key + " has restarted", RestartProgress.HOOK_ENDED);
        }
    }

    private void restart() throws StepFailed {
        String hookSet = servers.cluster().policy().hookSet();
        boolean usesHook = hooks.areConfigured(hookSet);
        Instance server = servers.probe(key)
                .orElseThrow(() -> new StepFailed(key + " is unreachable; start the server, and resume the job"));
        if (!usesHook) {
            StepFailed.unless(RollingRestart.checkRestartStatement(server, options));
        }
        long startTime;
        try {
            startTime = servers.lifecycleOf(key).startTime();
        } catch (ServerException e) {
            throw new StepFailed("the start time of " + key + " is unknown: " + e.getMessage());
        }
        Deadline deadline = tasks.deadline(options.timeout());
        // An earlier request may have taken effect during the drain.
        if (!isNewProcess(startTime) || !options.isReachedBy(server)) {
            Request request = commitRequest(server, startTime, usesHook);
            if (usesHook) {
                runHook(hookSet, request, deadline);
            } else {
                servers.await(deadline, REMEDY, () -> sendRestart(request));
            }
        }
        servers.await(deadline, REMEDY, () -> {
            probeNewProcess();
            return Wait.overIf(restarted.isPresent(), key + " has not restarted");
        });
    }

    private Request commitRequest(Instance server, long startTime, boolean usesHook) throws StepFailed {
        if (progress().request().isEmpty()) {
            context.record(
                    key + " is drained",
                    RestartProgress.beforeRestart(
                            server.semiSync().replicaEnabled(), servers.hasErrantTransactions(key)));
        }
        // The ID stays the same while the hook's outcome is unknown, so that the hook can recognize a repeated call.
        String id = progress()
                .request()
                .filter(Request::mayHookBeRunning)
                .map(Request::id)
                .orElse("job-" + context.job().id() + "-" + tasks.instant().toEpochMilli());
        Request request = new Request(startTime, id, tasks.instant(), usesHook);
        context.record((usesHook ? "running RestartProcesses for " : "sending RESTART to ") + key, request.toResults());
        return request;
    }

    /** The hook runs on its own thread, because the server can come back writable long before the hook ends. */
    private void runHook(String hookSet, Request request, Deadline deadline) throws StepFailed {
        context.checkNotInterrupted();
        if (servers.guardOf(key).check() instanceof Verdict.Objection obstacle) {
            context.record(obstacle.reason(), RestartProgress.HOOK_ENDED);
            throw new StepFailed(obstacle.reason());
        }
        ServerRestart restart = new ServerRestart(
                request.id(),
                key,
                options.version().map(TargetVersion::toString).orElse(""));
        CompletableFuture<Optional<HookOutcome>> hook = tasks.fork(() -> context
                .services()
                .hooks()
                .forHookSet(hookSet)
                .run(HookPoint.RESTART, restart, event -> LOG.info("{}", event.describe()))
                .outcomes()
                .stream()
                .filter(outcome -> !outcome.isSuccess())
                .findFirst());
        servers.await(deadline, REMEDY, () -> {
            if (hook.isDone()) {
                return new Wait.Over();
            }
            probeNewProcess();
            return new Wait.Pending("the hook is running for " + key);
        });
        Optional<HookOutcome> failure = tasks.await(hook);
        context.record("RestartProcesses has ended for " + key, RestartProgress.HOOK_ENDED);
        if (failure.isPresent()) {
            throw new StepFailed("RestartProcesses failed for " + key + ": "
                    + failure.get().describe() + "; fix the cause, and resume the job");
        }
    }

    /** After a broken connection, the next poll sends the statement again if the same process still answers. */
    private Wait sendRestart(Request request) throws StepFailed, ServerException {
        if (probeNewProcess() != request.startTimeBefore()) {
            return new Wait.Over();
        }
        StepOutcome outcome = servers.change(new SettingStep.Restart(key, request.startTimeBefore()));
        if (!outcome.isSuccessful() && !outcome.isEffectUnknown() && probeNewProcess() == request.startTimeBefore()) {
            throw new StepFailed(outcome.reason() + "; RESTART needs the SHUTDOWN privilege and a supervisor such as"
                    + " systemd. Provide both or set RestartProcesses, and resume the job");
        }
        return outcome.isSuccessful() ? new Wait.Over() : Wait.afterError(outcome.reason());
    }

    /** Updates {@link #restarted}, and returns the start time of the server's process. */
    private long probeNewProcess() throws StepFailed, ServerException {
        long startTime = servers.lifecycleOf(key).startTime();
        restarted = isNewProcess(startTime) ? servers.probeKeepingReadOnly(key) : Optional.empty();
        return startTime;
    }

    private boolean isNewProcess(long startTime) {
        return progress()
                .request()
                .filter(request -> request.startTimeBefore() != startTime)
                .isPresent();
    }

    private boolean isDone() {
        return restarted.filter(options::isReachedBy).isPresent();
    }

    private RestartProgress progress() {
        return RestartProgress.of(context.step());
    }
}
