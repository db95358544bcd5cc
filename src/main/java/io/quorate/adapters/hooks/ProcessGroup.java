package io.quorate.adapters.hooks;

import io.quorate.base.concurrent.ProcessStarter;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Starts a program in its own process group, so that it can be terminated together with its children.
 *
 * <p>The group is created with {@code setsid}. Without that program, only processes that are still descendants of the
 * hook are terminated.
 */
final class ProcessGroup {

    /** How long to wait for processes to exit after SIGTERM, and again after SIGKILL. */
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(1);

    private static final boolean HAS_SETSID = isOnPath("setsid");

    private ProcessGroup() {}

    /** Prefixes the command with {@code setsid} if it is available. */
    static List<String> inNewGroup(List<String> command) {
        List<String> fullCommand = new ArrayList<>();
        if (HAS_SETSID) {
            fullCommand.add("setsid");
        }
        fullCommand.addAll(command);
        return fullCommand;
    }

    /** Sends SIGTERM to the group, and then SIGKILL. Waits up to the grace period after each signal. */
    static void terminate(Process groupLeader) throws InterruptedException {
        List<ProcessHandle> processTree = processTree(groupLeader);
        signalGroup("TERM", groupLeader);
        processTree.forEach(ProcessHandle::destroy);
        awaitAll(processTree);
        signalGroup("KILL", groupLeader);
        processTree.forEach(ProcessHandle::destroyForcibly);
        awaitAll(processTree);
    }

    /** Kills the whole group at once and does not wait. */
    static void kill(Process groupLeader) {
        List<ProcessHandle> processTree = processTree(groupLeader);
        startKillCommand("KILL", groupLeader);
        processTree.forEach(ProcessHandle::destroyForcibly);
    }

    private static List<ProcessHandle> processTree(Process groupLeader) {
        return Stream.concat(groupLeader.descendants(), Stream.of(groupLeader.toHandle()))
                .toList();
    }

    private static void awaitAll(List<ProcessHandle> processTree) throws InterruptedException {
        CompletableFuture<?>[] exits =
                processTree.stream().map(ProcessHandle::onExit).toArray(CompletableFuture<?>[]::new);
        CompletableFuture<Void> allExited = CompletableFuture.allOf(exits);
        allExited.completeOnTimeout(null, GRACE_PERIOD.toMillis(), TimeUnit.MILLISECONDS);
        try {
            allExited.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("failed to wait for a process to exit", e);
        }
    }

    private static void signalGroup(String signal, Process groupLeader) throws InterruptedException {
        Optional<Process> kill = startKillCommand(signal, groupLeader);
        if (kill.isPresent()) {
            kill.get().waitFor(GRACE_PERIOD.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    /**
     * The JDK cannot signal a process group, so this uses the shell's {@code kill}. It has no effect if the group no
     * longer exists.
     */
    private static Optional<Process> startKillCommand(String signal, Process groupLeader) {
        if (!HAS_SETSID) {
            return Optional.empty();
        }
        String group = "-" + groupLeader.pid();
        ProcessBuilder kill = new ProcessBuilder("/bin/sh", "-c", "kill -s \"$1\" -- \"$2\"", "sh", signal, group);
        kill.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD);
        try {
            return Optional.of(ProcessStarter.start(kill, GRACE_PERIOD));
        } catch (IOException e) {
            // The shell could not be started. The caller still signals each process individually.
            return Optional.empty();
        }
    }

    static boolean isOnPath(String program) {
        String path = System.getenv().getOrDefault("PATH", "/usr/bin:/bin");
        return Stream.of(path.split(File.pathSeparator)).anyMatch(folder -> new File(folder, program).canExecute());
    }
}
