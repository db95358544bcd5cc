package io.quorate.operations.run;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import io.quorate.operations.executor.StepReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Carries operations out, each in a child of its own. Those that have servers in common do not run at the same time: the
 * second one is refused, and names who holds them. A request that comes again while it is carried out waits for the same
 * answer.
 */
public final class Operations extends AbstractBehavior<Operations.Command> {

    /** What it is told. */
    public sealed interface Command {}

    /** Carry this out; answered when it is over, whatever came of it. */
    public record Run(OperationRequest request, ActorRef<OperationReport> replyTo) implements Command {}

    /** Asks for the finished steps of an operation. */
    public record GetProgress(String requestId, ActorRef<List<StepReport>> replyTo) implements Command {}

    private record Over(String requestId, OperationReport report) implements Command {}

    /** Those who wait for an operation that is being carried out. */
    private record Waiting(OperationRequest request, List<ActorRef<OperationReport>> askers) {}

    private final OperationServices workshop;
    private final Set<Long> lentMaintenances = ConcurrentHashMap.newKeySet();
    private final Previews previews = new Previews();
    private final OperationProgress progress = new OperationProgress();
    private final Map<String, Waiting> waiting = new HashMap<>();
    private long begun;

    private Operations(ActorContext<Command> context, OperationServices workshop) {
        super(context);
        this.workshop = workshop;
    }

    public static Behavior<Command> create(OperationServices workshop) {
        // A request that cannot be dealt with is no reason to refuse the next one.
        return Behaviors.supervise(Behaviors.<Command>setup(context -> new Operations(context, workshop)))
                .onFailure(SupervisorStrategy.resume());
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Run.class, this::onRun)
                .onMessage(Over.class, this::onOver)
                .onMessage(GetProgress.class, this::onGetProgress)
                .build();
    }

    private Behavior<Command> onRun(Run run) {
        OperationRequest request = run.request();
        if (request.requestId().isEmpty() || request.isDryRun()) {
            spawn(request, run.replyTo()::tell);
            return this;
        }
        String id = request.requestId().get();
        Waiting present = waiting.get(id);
        if (present == null) {
            waiting.put(id, new Waiting(request, new ArrayList<>(List.of(run.replyTo()))));
            ActorRef<Command> self = getContext().getSelf();
            spawn(request, report -> self.tell(new Over(id, report)));
        } else if (OnceOnly.named(id, present.request()).equals(OnceOnly.named(id, request))) {
            present.askers().add(run.replyTo());
        } else {
            run.replyTo()
                    .tell(OnceOnly.otherwiseUsed(
                            request.operation(),
                            id,
                            present.request().operation().describe()));
        }
        return this;
    }

    private void spawn(OperationRequest request, Consumer<OperationReport> answer) {
        // Not restarted when it fails: nobody knows how far it had got.
        getContext()
                .spawn(
                        OperationRun.create(request, workshop, previews, progress, lentMaintenances, answer),
                        "operation-" + ++begun + "-" + request.operation().name());
    }

    private Behavior<Command> onOver(Over over) {
        Waiting done = waiting.remove(over.requestId());
        if (done != null) {
            done.askers().forEach(asker -> asker.tell(over.report()));
        }
        return this;
    }

    private Behavior<Command> onGetProgress(GetProgress get) {
        get.replyTo().tell(progress.of(get.requestId()));
        return this;
    }
}
