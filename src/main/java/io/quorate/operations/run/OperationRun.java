package io.quorate.operations.run;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Keeps the locks of one operation while it is carried out, answers, and ends. */
final class OperationRun {

    /** What it is told. */
    sealed interface Command {}

    private enum Renew implements Command {
        INSTANCE
    }

    private record Done(
            @Nullable OperationReport report, @Nullable Throwable failure) implements Command {}

    private OperationRun() {}

    /** @param answer called once, in this actor */
    static Behavior<Command> create(
            OperationRequest request,
            OperationServices workshop,
            Previews previews,
            OperationProgress progress,
            Set<Long> lentMaintenances,
            Consumer<OperationReport> answer) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            OperationWork work = new OperationWork(request, workshop, previews, progress, lentMaintenances);
            timers.startTimerWithFixedDelay(Renew.INSTANCE, ServerLocks.RENEWED_EVERY);
            context.pipeToSelf(work.run(), Done::new);
            return Behaviors.receive(Command.class)
                    .onMessage(Renew.class, m -> {
                        work.renewLocks();
                        return Behaviors.same();
                    })
                    .onMessage(Done.class, done -> {
                        answer.accept(report(request, done));
                        return Behaviors.stopped();
                    })
                    .build();
        }));
    }

    private static OperationReport report(OperationRequest request, Done done) {
        return done.report() != null
                ? done.report()
                : new OperationReport.Broken(request.operation(), String.valueOf(done.failure()));
    }
}
