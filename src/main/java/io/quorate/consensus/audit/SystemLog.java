package io.quorate.consensus.audit;

import io.quorate.base.concurrent.ProcessStarter;
import io.quorate.consensus.statemachine.AuditChange.Entry;
import io.quorate.model.InstanceKey;
import java.io.BufferedWriter;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Writes to syslog through the {@code logger} program, because Java cannot write to a Unix datagram socket. The program
 * is started when the first record is written, reads one line for each record, and exits when this node exits.
 */
public final class SystemLog implements AuditSink {

    static final List<String> LOGGER_COMMAND = List.of("logger", "-t", "quorate", "-p", "user.info");

    private final List<String> command;
    private @Nullable Process process;
    private @Nullable BufferedWriter stdin;

    public SystemLog(List<String> command) {
        this.command = List.copyOf(command);
    }

    @Override
    public void write(Entry entry, String clusterName) throws IOException {
        String line = AuditSink.oneLine("auditType:" + entry.type() + " instance:"
                + entry.key().map(InstanceKey::toString).orElse("") + " cluster:" + clusterName + " message:"
                + entry.text());
        writeLine(line);
    }

    /** Closes the program's input, so that it exits after sending the remaining lines. */
    public void close() throws IOException {
        if (stdin != null) {
            stdin.close();
        }
    }

    public void writeLine(String line) throws IOException {
        BufferedWriter out = writer();
        try {
            out.write(line);
            out.newLine();
            out.flush();
        } catch (IOException e) {
            stdin = null;
            throw e;
        }
    }

    private BufferedWriter writer() throws IOException {
        BufferedWriter currentWriter = stdin;
        Process currentProcess = process;
        if (currentWriter != null && currentProcess != null && currentProcess.isAlive()) {
            return currentWriter;
        }
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectOutput(Redirect.DISCARD).redirectError(Redirect.DISCARD);
        Process newProcess = ProcessStarter.start(builder, Duration.ofSeconds(1));
        BufferedWriter writer = newProcess.outputWriter(StandardCharsets.UTF_8);
        process = newProcess;
        stdin = writer;
        return writer;
    }

    /** The {@code logger} process; empty before the first line is written. */
    Optional<Process> process() {
        return Optional.ofNullable(process);
    }

    @Override
    public String name() {
        return "AuditToSyslog (program " + command.get(0) + ")";
    }
}
