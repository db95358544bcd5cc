package io.quorate.app.soak;

import io.quorate.demo.sandbox.SandboxServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * A crash-consistent copy of a server's data directory. Starting from the copy simulates a power loss on a server that
 * does not sync its logs: the server keeps its identity but loses all later writes.
 */
record DataDirectorySnapshot(SandboxServer server) {

    /** The server stops answering while its files are copied. */
    static DataDirectorySnapshot of(SandboxServer server) {
        DataDirectorySnapshot snapshot = new DataDirectorySnapshot(server);
        server.pause();
        try {
            run("cp", "-a", "--sparse=always", server.dataFolder().toString(), snapshot.folder());
        } finally {
            server.resume();
        }
        return snapshot;
    }

    /** Starts the server, which must be down, from this snapshot. A snapshot can be used once. */
    void restoreAndStart() {
        run("rm", "-r", server.dataFolder().toString());
        run("mv", folder(), server.dataFolder().toString());
        server.start();
    }

    private String folder() {
        Path sibling = server.dataFolder().resolveSibling("snapshot");
        return sibling.toString();
    }

    private static void run(String... command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.onExit().join().exitValue() != 0) {
                throw new IllegalStateException(String.join(" ", command) + " failed: " + output);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
