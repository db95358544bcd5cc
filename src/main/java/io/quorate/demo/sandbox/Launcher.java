package io.quorate.demo.sandbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Starts server processes so that they die with this process, even if this process is killed.
 *
 * <p>{@code setpriv --pdeathsig} (util-linux) asks the kernel to kill the server when its parent dies. {@code setpriv}
 * then execs the server, so the process ID is the server's. The kernel ties the signal to the <em>thread</em> that
 * started the process (prctl(2)), so all processes are started by one thread that never exits.
 *
 * <p>{@code setsid} (util-linux) shields the servers from the terminal's Ctrl-C, so that this process can stop them in
 * order.
 */
final class Launcher {

    private static final ExecutorService LAUNCHER_THREAD = Executors.newSingleThreadExecutor(Launcher::newDaemonThread);
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(10);
    private static final Set<Process> RUNNING_PROCESSES = ConcurrentHashMap.newKeySet();
    private static final List<Path> SETSID = List.of(Path.of("/usr/bin/setsid"), Path.of("/bin/setsid"));
    private static final List<Path> SETPRIV = List.of(Path.of("/usr/bin/setpriv"), Path.of("/bin/setpriv"));

    private static volatile boolean isShuttingDown;

    private Launcher() {}

    /** Starts the program; the caller's thread waits only for the fork. */
    static Process start(ProcessBuilder program) throws IOException {
        program.command(withParentDeathSignal(program.command()));
        try {
            return LAUNCHER_THREAD.submit(() -> startAndRegister(program)).get();
        } catch (ExecutionException e) {
            throw new IOException("Cannot start " + program.command().get(0) + ": " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(
                    "Interrupted while starting " + program.command().get(0), e);
        }
    }

    /** Runs on the same single thread as {@link #killAll}, so no process can start unnoticed during shutdown. */
    private static Process startAndRegister(ProcessBuilder program) throws IOException {
        if (isShuttingDown) {
            throw new IOException("the JVM is shutting down");
        }
        RUNNING_PROCESSES.removeIf(previousProcess -> !previousProcess.isAlive());
        Process process = program.start();
        RUNNING_PROCESSES.add(process);
        return process;
    }

    /** Call at JVM shutdown. Kills all started processes, waits until they have exited, and refuses further starts. */
    static void shutDown() {
        try {
            CompletableFuture.runAsync(Launcher::killAll, LAUNCHER_THREAD)
                    .get(EXIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            for (Process process : RUNNING_PROCESSES) {
                process.waitFor(EXIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            throw new SandboxException("Cannot stop the servers: " + e.getMessage(), e);
        }
    }

    private static void killAll() {
        isShuttingDown = true;
        RUNNING_PROCESSES.forEach(Process::destroyForcibly);
    }

    private static List<String> withParentDeathSignal(List<String> command) {
        List<String> wrappedCommand = new ArrayList<>();
        SETSID.stream()
                .filter(Files::isExecutable)
                .findFirst()
                .ifPresent(setsid -> wrappedCommand.add(setsid.toString()));
        SETPRIV.stream().filter(Files::isExecutable).findFirst().ifPresent(setpriv -> {
            wrappedCommand.addAll(List.of(setpriv.toString(), "--pdeathsig", "KILL", "--"));
        });
        wrappedCommand.addAll(command);
        return wrappedCommand;
    }

    private static Thread newDaemonThread(Runnable task) {
        Thread thread = new Thread(task, "sandbox-launcher");
        thread.setDaemon(true);
        return thread;
    }
}
