package io.quorate.cli;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** A terminal that records its output. */
final class RecordedTerminal implements Terminal {

    private final ByteArrayOutputStream outBytes = new ByteArrayOutputStream();
    private final ByteArrayOutputStream errBytes = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(outBytes, true, StandardCharsets.UTF_8);
    private final PrintStream err = new PrintStream(errBytes, true, StandardCharsets.UTF_8);
    private final boolean isInteractive;
    private int remainingPauses;
    private boolean sleeps;
    private Optional<String> typedLine = Optional.empty();

    private RecordedTerminal(boolean isInteractive, int remainingPauses) {
        this.isInteractive = isInteractive;
        this.remainingPauses = remainingPauses;
    }

    static RecordedTerminal nonInteractive() {
        return new RecordedTerminal(false, 0);
    }

    /** Creates an interactive terminal whose {@link #pause} returns true the given number of times. */
    static RecordedTerminal interactive(int remainingPauses) {
        return new RecordedTerminal(true, remainingPauses);
    }

    /** Creates an interactive terminal with a keyboard, on which the user answers every question with this line. */
    static RecordedTerminal answering(String line) {
        RecordedTerminal terminal = interactive(0);
        terminal.typedLine = Optional.of(line);
        return terminal;
    }

    /** Creates an interactive terminal whose pauses take real time. */
    static RecordedTerminal patient() {
        RecordedTerminal terminal = interactive(1000);
        terminal.sleeps = true;
        return terminal;
    }

    int run(Map<String, String> variables, List<String> arguments) {
        return runAs("quorate-client", variables, arguments);
    }

    /** @param program the name that the client is invoked as */
    int runAs(String program, Map<String, String> variables, List<String> arguments) {
        return ClientMain.run(arguments, new Environment(variables, program, "somebody"), this);
    }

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
        return isInteractive;
    }

    @Override
    public boolean canAsk() {
        return typedLine.isPresent();
    }

    @Override
    public String readLine() {
        return typedLine.orElseThrow();
    }

    @Override
    public boolean isUnicode() {
        return true;
    }

    @Override
    public boolean pause(Duration duration) {
        if (sleeps) {
            LockSupport.parkNanos(duration.toNanos());
        }
        return remainingPauses-- > 0;
    }

    String rawStdout() {
        return outBytes.toString(StandardCharsets.UTF_8);
    }

    /** Returns standard output without trailing whitespace. */
    String stdout() {
        return outBytes.toString(StandardCharsets.UTF_8).stripTrailing();
    }

    String stderr() {
        return errBytes.toString(StandardCharsets.UTF_8).stripTrailing();
    }
}
