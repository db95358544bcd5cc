package io.quorate.service.local;

import io.quorate.base.concurrent.Tasks;
import io.quorate.config.LiveConfiguration;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.run.RequestRegistry;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.takeover.TakeoverCommand;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPolicy;
import io.quorate.control.act.recovery.run.RecoveryOutcome;
import io.quorate.control.act.recovery.run.takeover.TakeoverService;
import io.quorate.service.port.TakeoverCommands;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Runs each takeover request as a separate background task, because {@link TakeoverService} blocks. */
public final class OperatorTakeovers implements TakeoverCommands {

    /**
     * How long the caller waits for the result. A takeover may wait a long time for hooks, and keeps running after
     * this timeout.
     */
    private static final Duration REPLY_TIMEOUT = Duration.ofMinutes(30);

    private final TakeoverService service;
    private final Tasks tasks;

    /** Starts a command, unless its request ID shows that it was started before. */
    private final Function<Supplier<CompletionStage<RecoveryOutcome>>, CompletionStage<RecoveryOutcome>> commandStarter;

    public OperatorTakeovers(TakeoverService service, Tasks tasks) {
        this(service, tasks, Supplier::get);
    }

    private OperatorTakeovers(
            TakeoverService service,
            Tasks tasks,
            Function<Supplier<CompletionStage<RecoveryOutcome>>, CompletionStage<RecoveryOutcome>> commandStarter) {
        this.service = service;
        this.tasks = tasks;
        this.commandStarter = commandStarter;
    }

    /**
     * Supplies the takeover settings from the configuration. Their recovery policy is only a default, which each
     * takeover replaces with the policy of its cluster.
     */
    public static Supplier<TakeoverPolicy> policy(LiveConfiguration configuration) {
        return configuration.derive(config -> new TakeoverPolicy(
                RecoveryPolicy.DEFAULT,
                OperationPolicy.of(config),
                config.duration(RecoveryKeys.GRACEFUL_TAKEOVER_WINDOW_MILLISECONDS)));
    }

    /** Runs a takeover once, even if the request is repeated. Dry runs always run. */
    TakeoverCommands forRequest(IdempotentRequests requests, RequestRegistry.Request request) {
        return new OperatorTakeovers(service, tasks, work -> requests.runOnce(request, work));
    }

    @Override
    public CompletionStage<TakeoverOutcome> run(TakeoverCommand command) {
        Supplier<RecoveryOutcome> work = () -> command instanceof TakeoverCommand.Graceful graceful
                ? service.takeOver(graceful)
                : service.force((TakeoverCommand.Forced) command);
        CompletionStage<RecoveryOutcome> outcome =
                command.isDryRun() ? tasks.fork(work) : commandStarter.apply(() -> tasks.fork(work));
        return outcome.thenApply(OperatorTakeovers::toOutcome)
                .toCompletableFuture()
                .orTimeout(REPLY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static TakeoverOutcome toOutcome(RecoveryOutcome outcome) {
        if (outcome instanceof RecoveryOutcome.Refused refused) {
            return new Refused(refused.refusals());
        }
        if (outcome instanceof RecoveryOutcome.NotAttempted notAttempted) {
            return new Refused(List.of(Refusal.of(notAttempted.code(), notAttempted.reason())));
        }
        if (outcome instanceof RecoveryOutcome.Previewed previewed) {
            return new Previewed(previewed.preview());
        }
        if (outcome instanceof RecoveryOutcome.Completed completed) {
            return new Ended(completed.uid(), completed.result());
        }
        return new Interrupted(outcome.uid(), ((RecoveryOutcome.Interrupted) outcome).reason());
    }
}
