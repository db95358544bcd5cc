package io.quorate.service.local;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.AskPattern;
import io.quorate.config.LiveConfiguration;
import io.quorate.operations.plan.OperationPolicy;
import io.quorate.operations.run.OperationServices;
import io.quorate.recovery.plan.RecoveryPolicy;
import io.quorate.recovery.plan.takeover.TakeoverPolicy;
import io.quorate.recovery.plan.takeover.TakeoverRequest;
import io.quorate.recovery.run.Ended;
import io.quorate.recovery.run.RecoveryServices;
import io.quorate.recovery.run.takeover.Order;
import io.quorate.recovery.run.takeover.TakeoverReport;
import io.quorate.recovery.run.takeover.Takeovers;
import io.quorate.service.port.TakeoverCommands;
import io.quorate.settings.RecoveryKeys;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** What the HTTP surface asks of takeovers. */
public record OperatorTakeovers(ActorSystem<?> system, ActorRef<Takeovers.Command> takeovers)
        implements TakeoverCommands {

    /** Hooks may take long; it goes on when nobody waits for its answer any more. */
    private static final Duration PATIENCE = Duration.ofMinutes(30);

    public static OperatorTakeovers start(
            ActorContext<?> context,
            RecoveryServices with,
            LiveConfiguration configuration,
            OperationServices.Refresher refresher) {
        Supplier<TakeoverPolicy> policy = configuration.part(c -> new TakeoverPolicy(
                RecoveryPolicy.DEFAULT,
                OperationPolicy.of(c),
                c.duration(RecoveryKeys.GRACEFUL_TAKEOVER_WINDOW_MILLISECONDS)));
        return new OperatorTakeovers(
                context.getSystem(), context.spawn(Takeovers.create(with, policy, refresher), "takeovers"));
    }

    @Override
    public CompletionStage<Told> takeOver(Asked asked) {
        Order order = new Order(
                asked.cluster().topology(),
                asked.cluster().alias(),
                asked.cluster().domain(),
                new TakeoverRequest(asked.designated(), asked.mayChoose(), asked.startsOldPrimary()),
                asked.isDryRun(),
                asked.planId());
        return ask(replyTo -> new Takeovers.Run(order, replyTo));
    }

    @Override
    public CompletionStage<Told> force(Forced forced) {
        Order.Forced order = new Order.Forced(
                forced.cluster().topology(),
                forced.cluster().alias(),
                forced.cluster().domain(),
                forced.designated(),
                forced.command(),
                forced.isDryRun(),
                forced.planId());
        return ask(replyTo -> new Takeovers.Force(order, replyTo));
    }

    private CompletionStage<Told> ask(Function<ActorRef<TakeoverReport>, Takeovers.Command> message) {
        return AskPattern.<Takeovers.Command, TakeoverReport>ask(
                        takeovers, message::apply, PATIENCE, system.scheduler())
                .thenApply(OperatorTakeovers::told);
    }

    private static Told told(TakeoverReport report) {
        if (report instanceof TakeoverReport.Refused refused) {
            return new Refused(refused.obstacles());
        }
        if (report instanceof TakeoverReport.Previewed previewed) {
            return new Previewed(previewed.preview());
        }
        if (report instanceof TakeoverReport.Ended ended) {
            return new Ended(ended.uid(), ended.result());
        }
        TakeoverReport.BrokenOff off = (TakeoverReport.BrokenOff) report;
        return new BrokenOff(off.uid(), off.reason());
    }
}
