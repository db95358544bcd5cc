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
 * Checks periodically that the journal's database is writable, so that even an idle node notices an outage. During an
 * outage the node first transfers leadership, and stops if the outage exceeds the timeout. Only one check runs at a
 * time, and a check that never completes counts as failed.
 */
final class JournalMonitor extends AbstractBehavior<JournalMonitor.Command> {

    sealed interface Command {}

    private enum Tick implements Command {
        INSTANCE
    }

    private record CheckResult(Optional<String> problem) implements Command {}

    /** The node's reactions to an outage. Called on the actor's thread, so the methods must not block. */
    interface Listener {

        /** Sets the problem that health checks report. The argument is empty if the database is writable. */
        void reportProblem(Optional<String> problem);

        void transferLeadership();

        void stopNode(String reason);
    }

    private static final Logger LOG = LoggerFactory.getLogger(JournalMonitor.class);

    /** Frequent enough to transfer leadership in time, and rare enough to add no noticeable load. */
    private static final int CHECKS_PER_TIMEOUT = 15;

    private static final Duration MIN_INTERVAL = Duration.ofMillis(100);

    private final Supplier<CompletionStage<Void>> writeCheck;
    private final Duration outageTimeout;
    private final Listener listener;
    private final JournalOutage outage;
    private boolean isCheckRunning;
    private Optional<String> problem = Optional.empty();

    private JournalMonitor(
            ActorContext<Command> context,
            Supplier<CompletionStage<Void>> writeCheck,
            Duration outageTimeout,
            Duration interval,
            Listener listener) {
        super(context);
        this.writeCheck = writeCheck;
        this.outageTimeout = outageTimeout;
        this.listener = listener;
        this.outage = new JournalOutage(outageTimeout, interval, System.nanoTime());
    }

    /** @param outageTimeout how long an outage may last before the node stops */
    static Behavior<Command> create(
            Supplier<CompletionStage<Void>> writeCheck, Duration outageTimeout, Listener listener) {
        Duration timeoutFraction = outageTimeout.dividedBy(CHECKS_PER_TIMEOUT);
        Duration interval = timeoutFraction.compareTo(MIN_INTERVAL) < 0 ? MIN_INTERVAL : timeoutFraction;
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            timers.startTimerWithFixedDelay(Tick.INSTANCE, interval);
            return new JournalMonitor(context, writeCheck, outageTimeout, interval, listener);
        }));
    }

    /**
     * Starts the monitor once the journal has been read, so that a slow or failed start does not count as an outage.
     */
    static Behavior<Command> startAfter(CompletionStage<?> ready, Behavior<Command> monitor) {
        return Behaviors.setup(context -> {
            context.pipeToSelf(ready, (done, failure) -> Tick.INSTANCE);
            return Behaviors.receiveMessage(readySignal -> monitor);
        });
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Tick.class, tick -> onTick())
                .onMessage(CheckResult.class, this::onCheckResult)
                .build();
    }

    private Behavior<Command> onTick() {
        switch (outage.check(System.nanoTime())) {
            case WAIT -> {}
            case TRANSFER_LEADERSHIP -> transferLeadership();
            case STOP_NODE -> {
                listener.stopNode("the Raft log database could not be written for " + outageTimeout.toSeconds()
                        + " s (RaftBackendGoneSeconds): " + outageReason()
                        + " The other nodes continue; restart this node when its database is back");
                return Behaviors.stopped();
            }
        }
        if (!isCheckRunning) {
            isCheckRunning = true;
            getContext()
                    .pipeToSelf(
                            writeCheck.get(),
                            (done, failure) -> new CheckResult(
                                    Optional.ofNullable(failure).map(JournalMonitor::singleLineMessage)));
        }
        return this;
    }

    private void transferLeadership() {
        LOG.warn("The Raft log database cannot be written: {} Another node should become the leader", outageReason());
        listener.reportProblem(Optional.of(outageReason()));
        listener.transferLeadership();
    }

    /** JDBC drivers sometimes return messages with several lines. */
    private static String singleLineMessage(Throwable failure) {
        return ErrorText.of(failure).replaceAll("\\s+", " ");
    }

    private String outageReason() {
        return problem.orElse("the database does not respond.");
    }

    private Behavior<Command> onCheckResult(CheckResult result) {
        isCheckRunning = false;
        if (result.problem().isEmpty()) {
            if (problem.isPresent()) {
                LOG.info("The Raft log database is writable again");
            }
            outage.recordSuccess(System.nanoTime());
        }
        problem = result.problem();
        listener.reportProblem(problem);
        return this;
    }
}
