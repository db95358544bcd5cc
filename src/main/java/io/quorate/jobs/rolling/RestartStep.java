package io.quorate.jobs.rolling;

import io.quorate.hooks.HookOutcome;
import io.quorate.hooks.HookPoint;
import io.quorate.hooks.ServerRestart;
import io.quorate.jobs.StepContext;
import io.quorate.jobs.plan.rolling.RollingOptions;
import io.quorate.jobs.plan.rolling.TargetVersion;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.jobs.StepProgress;
import io.quorate.mysql.sql.ServerException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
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

    // The names of the step's results. They are stored in the replicated log.
    static final String WAS_SEMI_SYNC_REPLICA = "wasSemiSyncReplica";
    static final String HAD_ERRANT_TRANSACTIONS = "hadErrantTransactions";
    private static final String START_TIME_BEFORE = "startTimeBefore";
    private static final String RESTART_ID = "restartId";
    private static final String REQUESTED_AT = "requestedAt";
    private static final String HOOK = "hook";

    // The values of HOOK.
    private static final String STARTED = "started";
    private static final String ENDED = "ended";

    /** A hook that an earlier leader started may restart its server more than once, for example during an upgrade. */
    private static final Duration UPTIME_AFTER_UNWATCHED_HOOK = Duration.ofSeconds(15);

    private static final int ER_SPECIFIC_ACCESS_DENIED = 1227;
    private static final int ER_RESTART_SERVER_FAILED = 3707;

    private final StepContext context;
    private final Servers servers;
    private final RollingOptions options;
    private final Drain drain;
    private final RestartHooks hooks;
    private final InstanceKey key;

    /** The hook that this attempt has started. Its result says why it failed. */
    private Optional<CompletableFuture<Optional<String>>> runningHook = Optional.empty();

    private boolean hasRequestedRestart;
    private String version = "";

    RestartStep(StepContext context, Servers servers, RollingOptions options, Drain drain, RestartHooks hooks) {
        this.context = context;
        this.servers = servers;
        this.options = options;
        this.drain = drain;
        this.hooks = hooks;
        this.key = context.step().server();
    }

    /** Whether a hook was started for the step, and no leader has seen its end. */
    static boolean mayHookBeRunning(StepProgress progress) {
        return progress.result(HOOK).equals(Optional.of(STARTED));
    }

    static boolean wasRequested(StepProgress progress) {
        return progress.result(START_TIME_BEFORE).isPresent();
    }

    String run() throws StepFailed {
        if (wasRequested(progress())) {
            OutOfService outOfService = new OutOfService(context);
            outOfService.tag(key);
            outOfService.beginDowntime(key, RollingRestart.downtime(options));
        }
        if (awaitNeedForRestart()) {
            drain.run(RollingRestart.downtime(options));
            requestRestart();
            servers.await(
                    options.timeout(),
                    "read its error log; start or upgrade the server by hand if necessary, and resume the job",
                    this::pendingRestart);
        }
        return key + " has restarted, and runs " + version;
    }

    private StepProgress progress() {
        return context.step().progress();
    }

    /** Waits until the outcome of any earlier attempt is known, and returns whether the restart is still to do. */
    private boolean awaitNeedForRestart() throws StepFailed {
        if (!wasRequested(progress())) {
            return true;
        }
        boolean[] isNeeded = {false};
        servers.await(
                options.timeout().plus(UPTIME_AFTER_UNWATCHED_HOOK), "start the server, and resume the job", () -> {
                    long startTime = servers.to(key).lifecycle().startTime();
                    Optional<Instance> server = probeKeepingReadOnly();
                    if (server.isEmpty()) {
                        return Optional.of(key + " has not come back");
                    }
                    isNeeded[0] = !hasRestarted(startTime) || !hasTargetVersion(server.get());
                    if (!mayHookBeRunning(progress())) {
                        return Optional.empty();
                    }
                    boolean mayStillAct = isNeeded[0]
                            ? now().isBefore(requestedAt().plus(options.timeout()))
                            : server.get().uptime().compareTo(UPTIME_AFTER_UNWATCHED_HOOK) < 0;
                    return mayStillAct
                            ? Optional.of("the hook of an earlier attempt may still be running on " + key)
                            : Optional.empty();
                });
        if (!isNeeded[0] && mayHookBeRunning(progress())) {
            context.record(key + " has restarted", Map.of(HOOK, ENDED));
        }
        return isNeeded[0];
    }

    private Optional<Instance> probeKeepingReadOnly() throws ServerException {
        Optional<Instance> server = servers.probe(key);
        if (server.isPresent()) {
            version = server.get().version().toString();
            servers.keepReadOnly(server.get());
        }
        return server;
    }

    private void requestRestart() throws StepFailed {
        String hookSet = servers.cluster().policy().hookSet();
        Instance server = servers.probe(key)
                .orElseThrow(() -> new StepFailed(key + " is unreachable; start the server, and resume the job"));
        boolean usesHook = hooks.areConfigured(hookSet);
        Optional<String> obstacle = usesHook ? Optional.empty() : RollingRestart.needForHook(server, options);
        if (obstacle.isPresent()) {
            throw new StepFailed(obstacle.get());
        }
        long startTime;
        try {
            startTime = servers.to(key).lifecycle().startTime();
        } catch (ServerException e) {
            throw new StepFailed("the start time of " + key + " is unknown: " + e.getMessage());
        }
        if (wasRequested(progress()) && hasRestarted(startTime) && hasTargetVersion(server)) {
            // The earlier request took effect during the drain.
            hasRequestedRestart = true;
            return;
        }
        if (!wasRequested(progress())) {
            boolean hasErrant = servers.member(key)
                    .instance()
                    .filter(instance -> instance.gtid().hasErrant())
                    .isPresent();
            context.record(
                    key + " is drained",
                    Map.of(
                            WAS_SEMI_SYNC_REPLICA,
                                    String.valueOf(server.semiSync().replicaEnabled()),
                            HAD_ERRANT_TRANSACTIONS, String.valueOf(hasErrant)));
        }
        // The ID stays the same while the hook's outcome is unknown, so that the hook can recognize a repeated call.
        String id = progress()
                .result(RESTART_ID)
                .filter(earlierId -> mayHookBeRunning(progress()))
                .orElse("job-" + context.job().id() + "-" + now().toEpochMilli());
        context.record(
                (usesHook ? "running RestartProcesses for " : "sending RESTART to ") + key,
                Map.of(
                        START_TIME_BEFORE,
                        String.valueOf(startTime),
                        RESTART_ID,
                        id,
                        REQUESTED_AT,
                        now().toString(),
                        HOOK,
                        usesHook ? STARTED : "none"));
        if (usesHook) {
            startHook(hookSet, id);
        }
    }

    /** The hook runs on its own thread, because the server can come back writable long before the hook ends. */
    private void startHook(String hookSet, String id) throws StepFailed {
        Optional<String> failure = context.primaryFailure();
        if (failure.isPresent()) {
            context.record(failure.get(), Map.of(HOOK, ENDED));
            throw new StepFailed(failure.get());
        }
        context.checkNotInterrupted();
        ServerRestart restart = new ServerRestart(
                id, key, options.version().map(TargetVersion::toString).orElse(""));
        hasRequestedRestart = true;
        runningHook = Optional.of(context.services()
                .tasks()
                .fork(() -> context
                        .services()
                        .hooks()
                        .forHookSet(hookSet)
                        .run(HookPoint.RESTART, restart, event -> LOG.info("{}", event.describe()))
                        .outcomes()
                        .stream()
                        .filter(outcome -> !outcome.isSuccess())
                        .findFirst()
                        .map(HookOutcome::describe)));
    }

    private Optional<String> pendingRestart() throws StepFailed, ServerException {
        boolean isHookRunning = checkHook();
        long startTime = servers.to(key).lifecycle().startTime();
        if (!hasRestarted(startTime)) {
            if (!hasRequestedRestart) {
                sendRestart(startTime);
            }
            return Optional.of(isHookRunning ? "the hook is running for " + key : key + " has not restarted");
        }
        Optional<Instance> server = probeKeepingReadOnly();
        if (server.isEmpty() || isHookRunning) {
            return Optional.of(isHookRunning ? "the hook is running for " + key : key + " has not come back");
        }
        if (!hasTargetVersion(server.get())) {
            throw new StepFailed(key + " has restarted, but runs " + version + " instead of "
                    + options.version().orElseThrow() + "; correct RestartProcesses or upgrade the server by hand,"
                    + " and resume the job");
        }
        return Optional.empty();
    }

    /** Returns whether this attempt's hook is still running. */
    private boolean checkHook() throws StepFailed {
        if (runningHook.filter(CompletableFuture::isDone).isPresent()) {
            Optional<String> failure = context.services().tasks().await(runningHook.get());
            runningHook = Optional.empty();
            context.record("RestartProcesses has ended for " + key, Map.of(HOOK, ENDED));
            if (failure.isPresent()) {
                throw new StepFailed("RestartProcesses failed for " + key + ": " + failure.get()
                        + "; fix the cause, and resume the job");
            }
        }
        return runningHook.isPresent();
    }

    /** After a broken connection, the next poll sends the statement again if the same process still answers. */
    private void sendRestart(long startTime) throws StepFailed, ServerException {
        try {
            servers.toChange(key).lifecycle().restartIfStartedAt(startTime);
            hasRequestedRestart = true;
        } catch (ServerException e) {
            if (e.errorNumber() == ER_RESTART_SERVER_FAILED || e.errorNumber() == ER_SPECIFIC_ACCESS_DENIED) {
                throw new StepFailed(e.getMessage() + "; RESTART needs the SHUTDOWN privilege and a supervisor such as"
                        + " systemd. Provide both or set RestartProcesses, and resume the job");
            }
            throw e;
        }
    }

    private boolean hasRestarted(long startTime) {
        return !progress().result(START_TIME_BEFORE).orElseThrow().equals(String.valueOf(startTime));
    }

    private boolean hasTargetVersion(Instance server) {
        return options.version().map(target -> target.matches(server.version())).orElse(true);
    }

    private Instant requestedAt() {
        return Instant.parse(progress().result(REQUESTED_AT).orElseThrow());
    }

    private Instant now() {
        return context.services().tasks().instant();
    }
}
