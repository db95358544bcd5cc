package io.quorate.sandbox;

import java.util.List;
import java.util.stream.Stream;

/**
 * Where a process runs.
 *
 * @param prefix put before a command to run it there; empty for this process's own network
 */
public record SandboxHost(String address, List<String> prefix) {
    public static final SandboxHost LOOPBACK = new SandboxHost("127.0.0.1", List.of());

    /** The command line that runs this command there. */
    public List<String> command(List<String> command) {
        return Stream.concat(prefix.stream(), command.stream()).toList();
    }
}
