package io.quorate.cli;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A terminal that records its output. */
final class RecordedTerminal implements Terminal {

    private final ByteArrayOutputStream outBytes = new ByteArrayOutputStream();
    private final ByteArrayOutputStream errBytes = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(outBytes, true, StandardCharsets.UTF_8);
    private final PrintStream err = new PrintStream(errBytes, true, StandardCharsets.UTF_8);
    private final boolean isInteractive;
    private int pauses;

    private RecordedTerminal(boolean isInteractive, int pauses) {
        this.isInteractive = isInteractive;
        this.pauses = pauses;
    }

    static RecordedTerminal nonInteractive() {
        return new RecordedTerminal(false, 0);
    }

    /** Creates an interactive terminal whose {@link #pause} returns true the given number of times. */
    static RecordedTerminal interactive(int pauses) {
        return new RecordedTerminal(true, pauses);
    }

    int run(Map<String, String> variables, List<String> line) {
        return runAs("quorate-client", variables, line);
    }

    /** @param program the name that the client is invoked as */
    int runAs(String program, Map<String, String> variables, List<String> line) {
        return ClientMain.run(line, new Environment(variables, program, "somebody"), this);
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
    public boolean isUnicode() {
        return true;
    }

    @Override
    public boolean pause(Duration duration) {
        return pauses-- > 0;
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
