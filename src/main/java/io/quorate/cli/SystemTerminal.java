package io.quorate.cli;

import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** The process's standard streams. The launcher script reports in system properties whether they are a terminal. */
final class SystemTerminal implements Terminal {

    /**
     * Always UTF-8, regardless of the locale, because orchestrator-client passes the response's bytes through
     * unchanged.
     */
    private final PrintStream out = new PrintStream(
            new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), 16 * 1024),
            false,
            StandardCharsets.UTF_8);

    private final PrintStream err =
            new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);

    private volatile String interruptMessage = "";

    @Override
    public PrintStream out() {
        return out;
    }

    @Override
    public PrintStream err() {
        return err;
    }

    @Override
    public boolean isInteractive() {
        return Boolean.getBoolean("quorate.client.terminal");
    }

    @Override
    public boolean isFullScreenCapable() {
        return canAsk() && !"dumb".equals(System.getenv("TERM"));
    }

    @Override
    public boolean canAsk() {
        return isInteractive() && Boolean.getBoolean("quorate.client.keyboard");
    }

    @Override
    public boolean canAskOnErrorStream() {
        return Boolean.getBoolean("quorate.client.errorTerminal") && Boolean.getBoolean("quorate.client.keyboard");
    }

    @Override
    public String readLine() {
        try {
            String line = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
            return line == null ? "" : line;
        } catch (IOException e) {
            throw new CommandFailedException("Cannot read from the terminal: " + e.getMessage());
        }
    }

    /** Only a signal runs the shutdown hook, because {@link ClientMain} halts the JVM. */
    @Override
    public void printOnInterrupt(String message) {
        boolean hasHook = !interruptMessage.isEmpty();
        interruptMessage = message;
        if (!hasHook) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> err.println("\n" + interruptMessage)));
        }
    }

    @Override
    public boolean isUnicode() {
        return Boolean.getBoolean("quorate.client.unicode");
    }

    @Override
    public boolean pause(Duration duration) {
        LockSupport.parkNanos(duration.toNanos());
        return true;
    }
}
