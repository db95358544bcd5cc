package io.quorate.app.command;

import io.quorate.app.node.Node;
import io.quorate.app.process.ConsoleOutput;
import io.quorate.app.process.ServiceStatus;
import io.quorate.app.process.Signals;
import io.quorate.base.concurrent.PeriodicTask;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the process exit when its node stops, and stops the node when the process gets a signal. The exit status is 0
 * only if the node was stopped by SIGTERM or SIGINT and had not failed before.
 */
final class NodeProcess {

    private static final Logger LOG = LoggerFactory.getLogger(NodeProcess.class);

    /** The status that the JVM uses for {@code -XX:+ExitOnOutOfMemoryError}. */
    private static final int FATAL_EXIT_STATUS = 3;

    /**
     * How long the shutdown may take before the JVM is halted; longer than an orderly shutdown needs. A hung disk could
     * otherwise block the shutdown forever. Halting is safe, because the journal is crash-safe.
     */
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(15);

    /**
     * The registered JVM shutdown hook. When the node restarts within this process, the new node's hook replaces the
     * old hook.
     */
    private static final AtomicReference<@Nullable Thread> SHUTDOWN_HOOK = new AtomicReference<>();

    private final Node node;
    private volatile boolean isStopRequested;

    private NodeProcess(Node node) {
        this.node = node;
    }

    /** @param cleanUp runs once the node has stopped */
    static NodeProcess install(Node node, Runnable cleanUp) {
        NodeProcess process = new NodeProcess(node);
        Thread.setDefaultUncaughtExceptionHandler(NodeProcess::onUncaught);
        Thread hook = new Thread(() -> process.shutDown(cleanUp), "shutdown");
        Runtime.getRuntime().addShutdownHook(hook);
        Optional.ofNullable(SHUTDOWN_HOOK.getAndSet(hook)).ifPresent(Runtime.getRuntime()::removeShutdownHook);
        var _ = node.failure().thenAccept(process::scheduleHalt);
        node.whenStarted(JvmSizing::follow);
        node.whenListening(ServiceStatus::reportStarted);
        Signals.on("TERM", process::requestStop);
        Signals.on("INT", process::requestStop);
        return process;
    }

    /** Waits until the node has stopped, and returns the exit status. */
    int awaitExit(PrintWriter err) {
        Optional<String> failure = node.awaitTermination();
        if (isStopRequested) {
            return 0;
        }
        err.println("quorate: " + failure.orElse("the node stopped after a fatal error; see its log"));
        return 1;
    }

    private void requestStop() {
        if (!node.hasFailed()) {
            isStopRequested = true;
        }
        Runtime.getRuntime().exit(isStopRequested ? 0 : 1);
    }

    /**
     * The JVM shutdown hook. It forces exit status 0 only after a requested stop: the hook also runs when Akka exits
     * the JVM after a fatal error, and that exit status must be kept.
     */
    private void shutDown(Runnable cleanUp) {
        boolean isOrderly = isStopRequested;
        scheduleHalt("the node received a stop request");
        node.close();
        cleanUp.run();
        ConsoleOutput.drain();
        if (isOrderly) {
            Runtime.getRuntime().halt(0);
        }
    }

    private void scheduleHalt(String reason) {
        var _ = PeriodicTask.newDaemonScheduler("shutdown-timeout")
                .schedule(() -> halt(reason), SHUTDOWN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void halt(String reason) {
        try {
            System.err.println("quorate: " + reason + " (the shutdown did not finish within "
                    + SHUTDOWN_TIMEOUT.toSeconds() + " s and was cut short)");
            ConsoleOutput.drain();
        } finally {
            Runtime.getRuntime().halt(isStopRequested ? 0 : 1);
        }
    }

    private static void onUncaught(Thread thread, Throwable failure) {
        try {
            LOG.error("Uncaught error in thread {}", thread.getName(), failure);
        } finally {
            if (failure instanceof OutOfMemoryError
                    || failure instanceof InternalError
                    || failure instanceof LinkageError) {
                ConsoleOutput.drain();
                Runtime.getRuntime().halt(FATAL_EXIT_STATUS);
            }
        }
    }
}
