package io.quorate.app.log;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import io.quorate.app.process.ErrorText;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the journal's database now and then whether it could be written, so that a node that has nothing to write notices
 * its loss as well: it then lets another node lead, and ends when the loss lasts. One question is under way at a time,
 * and one that is never answered counts as a bad answer.
 */
final class JournalMonitor extends AbstractBehavior<JournalMonitor.Command> {

    /** What it is told. */
    sealed interface Command {}

    private enum Look implements Command {
        INSTANCE
    }

    private record Answered(Optional<String> trouble) implements Command {}

    /** What the node does about it; called by the watch's thread, and quick. */
    interface Node {

        /** What is wrong, for those who ask how the node fares; empty when the database answers. */
        void tell(Optional<String> trouble);

        void handOver();

        /** The node cannot go on, for this reason. */
        void end(String reason);
    }

    private static final Logger LOG = LoggerFactory.getLogger(JournalMonitor.class);

    /** Of the limit: often enough to hand over in time, seldom enough to cost nothing. */
    private static final int LOOKS = 15;

    private static final Duration SHORTEST_INTERVAL = Duration.ofMillis(100);

    private final Supplier<CompletionStage<Void>> check;
    private final Duration limit;
    private final Node node;
    private final Outage outage;
    private boolean asking;
    private Optional<String> trouble = Optional.empty();

    private JournalMonitor(
            ActorContext<Command> context,
            Supplier<CompletionStage<Void>> check,
            Duration limit,
            Duration interval,
            Node node) {
        super(context);
        this.check = check;
        this.limit = limit;
        this.node = node;
        this.outage = new Outage(limit, interval, System.nanoTime());
    }

    /** @param limit of an outage, until the node ends */
    static Behavior<Command> create(Supplier<CompletionStage<Void>> check, Duration limit, Node node) {
        Duration part = limit.dividedBy(LOOKS);
        Duration interval = part.compareTo(SHORTEST_INTERVAL) < 0 ? SHORTEST_INTERVAL : part;
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            timers.startTimerWithFixedDelay(Look.INSTANCE, interval);
            return new JournalMonitor(context, check, limit, interval, node);
        }));
    }

    /** Begins to watch when the journal was read; what takes long, or goes wrong, before that is no loss of it. */
    static Behavior<Command> after(CompletionStage<?> ready, Behavior<Command> watch) {
        return Behaviors.setup(context -> {
            context.pipeToSelf(ready, (done, failure) -> Look.INSTANCE);
            return Behaviors.receiveMessage(isReady -> watch);
        });
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Look.class, look -> onLook())
                .onMessage(Answered.class, this::onAnswered)
                .build();
    }

    private Behavior<Command> onLook() {
        switch (outage.look(System.nanoTime())) {
            case WAIT -> {}
            case HAND_OVER -> handOver();
            case END -> {
                node.end("the Raft log database could not be written for " + limit.toSeconds()
                        + " s (RaftBackendGoneSeconds): " + reason()
                        + " The other nodes continue; restart this node when its database is back");
                return Behaviors.stopped();
            }
        }
        if (!asking) {
            asking = true;
            getContext()
                    .pipeToSelf(
                            check.get(),
                            (done, failure) ->
                                    new Answered(Optional.ofNullable(failure).map(JournalMonitor::sentence)));
        }
        return this;
    }

    private void handOver() {
        LOG.warn("The Raft log database cannot be written: {} Another node should become the leader", reason());
        node.tell(Optional.of(reason()));
        node.handOver();
    }

    /** On one line, as drivers do not always tell it. */
    private static String sentence(Throwable failure) {
        return ErrorText.of(failure).replaceAll("\\s+", " ");
    }

    private String reason() {
        return trouble.orElse("it does not answer.");
    }

    private Behavior<Command> onAnswered(Answered answered) {
        asking = false;
        if (answered.trouble().isEmpty()) {
            if (trouble.isPresent()) {
                LOG.info("The Raft log database is writable again");
            }
            outage.isOver(System.nanoTime());
        }
        trouble = answered.trouble();
        node.tell(trouble);
        return this;
    }
}
