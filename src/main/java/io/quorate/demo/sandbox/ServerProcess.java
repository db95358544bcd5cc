package io.quorate.demo.sandbox;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** One run of a server: its process and its error log. */
final class ServerProcess {

    private static final Duration KILL_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration PAUSE_TIMEOUT = Duration.ofMinutes(1);
    private static final int TAIL_BYTES = 3000;
    private static final int RESTART_EXIT_CODE = 16;

    private final Process process;
    private final Path log;

    private ServerProcess(Process process, Path log) {
        this.process = process;
        this.log = log;
    }

    /** Starts the server in the folder, and appends both output streams to {@code error.log} there. */
    static ServerProcess start(ServerInstallation installation, Path folder, List<String> options) {
        return start(SandboxHost.LOOPBACK, installation, folder, options, /* isSupervised= */ false);
    }

    static ServerProcess start(
            SandboxHost host,
            ServerInstallation installation,
            Path folder,
            List<String> options,
            boolean isSupervised) {
        Path log = folder.resolve("error.log");
        List<String> command = new ArrayList<>(installation.program());
        command.addAll(options);
        ProcessBuilder builder = new ProcessBuilder(host.command(command))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().putAll(InstallationFinder.environment(installation));
        if (isSupervised) {
            // MySQL accepts RESTART only if this variable names its parent.
            builder.environment()
                    .put(
                            "MYSQLD_PARENT_PID",
                            String.valueOf(ProcessHandle.current().pid()));
        }
        try {
            return new ServerProcess(Launcher.start(builder), log);
        } catch (IOException e) {
            throw new SandboxException("Cannot start " + installation.distribution() + ": " + e.getMessage(), e);
        }
    }

    long pid() {
        return process.pid();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    boolean hasExitedForRestart() {
        return !process.isAlive() && process.exitValue() == RESTART_EXIT_CODE;
    }

    /** Sends SIGTERM and waits for the exit. On timeout, sends SIGKILL and returns false. */
    boolean terminate(Duration timeout) {
        process.destroy();
        if (awaitExit(timeout)) {
            return true;
        }
        kill();
        return false;
    }

    /** Sends SIGKILL and waits for the exit. */
    void kill() {
        process.destroyForcibly();
        if (!awaitExit(KILL_TIMEOUT)) {
            throw new SandboxException("Process " + pid() + " is still running after SIGKILL");
        }
    }

    /**
     * Sends SIGSTOP and waits until every thread has stopped. One thread handles the signal and stops the others. On a
     * busy machine it may not be scheduled for a while, and the other threads keep responding until then.
     */
    void pause() {
        signal("STOP");
        if (!Poll.until(PAUSE_TIMEOUT, this::isPaused)) {
            throw new SandboxException("Process " + pid() + " is still running after SIGSTOP");
        }
    }

    /** Sends SIGCONT, which undoes {@link #pause}. */
    void resume() {
        signal("CONT");
    }

    private boolean isPaused() {
        try (Stream<Path> threads = Files.list(Path.of("/proc", String.valueOf(pid()), "task"))) {
            return threads.allMatch(ServerProcess::isStopped);
        } catch (IOException e) {
            throw new SandboxException("Cannot list the threads of process " + pid() + ": " + e.getMessage(), e);
        }
    }

    /**
     * In the {@code stat} file, the state follows the parenthesized thread name, which may itself contain parentheses.
     */
    private static boolean isStopped(Path thread) {
        try {
            String line = Files.readString(thread.resolve("stat"), StandardCharsets.ISO_8859_1);
            return line.startsWith("T", line.lastIndexOf(')') + 2);
        } catch (IOException e) {
            // The thread has exited in the meantime.
            return true;
        }
    }

    /** Uses the shell's built-in {@code kill}, because the standalone program may not be installed. */
    private void signal(String name) {
        Shell.Result result =
                Shell.run(Duration.ofMinutes(1), Path.of("/"), List.of("/bin/sh", "-c", "kill -" + name + " " + pid()));
        if (!result.isSuccess()) {
            throw new SandboxException("Cannot send SIG" + name + " to process " + pid() + ": " + result.lastLine());
        }
    }

    private boolean awaitExit(Duration timeout) {
        try {
            return process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return !process.isAlive();
        }
    }

    String logTail() {
        try {
            byte[] logBytes = Files.readAllBytes(log);
            int from = Math.max(0, logBytes.length - TAIL_BYTES);
            return new String(logBytes, from, logBytes.length - from, StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            return "(no log: " + e.getMessage() + ")";
        }
    }
}
