package io.quorate.demo.sandbox;

import java.util.List;
import java.util.stream.Stream;

/**
 * The network namespace in which a process runs.
 *
 * @param commandPrefix prepended to a command to run it in that namespace; empty for this process's own network
 */
public record SandboxHost(String address, List<String> commandPrefix) {
    public static final SandboxHost LOOPBACK = new SandboxHost("127.0.0.1", List.of());

    /** Returns the command line that runs the given command on this host. */
    public List<String> command(List<String> command) {
        return Stream.concat(commandPrefix.stream(), command.stream()).toList();
    }
}
