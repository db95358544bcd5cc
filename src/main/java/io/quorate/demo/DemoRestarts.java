package io.quorate.demo;

import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/** Restarts the servers that the user has killed, as a service manager would. */
final class DemoRestarts {

    /** Leaves time to look at the failure in the web UI. */
    static final Duration DELAY = Duration.ofSeconds(30);

    private final Console console;
    private final SandboxTopology servers;
    private final Map<SandboxServer, Instant> stoppedSince = new HashMap<>();

    DemoRestarts(Console console, SandboxTopology servers) {
        this.console = console;
        this.servers = servers;
    }

    void restartStoppedServers(Instant now) {
        for (SandboxServer server : servers.servers()) {
            if (!server.isRunning()
                    && now.isAfter(
                            stoppedSince.computeIfAbsent(server, _ -> now).plus(DELAY))) {
                stoppedSince.remove(server);
                server.start();
                console.println("Restarted " + server.key() + " (process " + server.pid() + ")");
            }
        }
    }
}
