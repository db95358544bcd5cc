package io.quorate.raft.actor;

import io.quorate.raft.core.RaftSettings;
import io.quorate.raft.core.membership.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Test shorthands for {@link RaftNodeSettings}. */
public final class RaftNodeSettingsFixtures {

    private RaftNodeSettingsFixtures() {}

    public static RaftNodeSettings defaults(String host, int port, List<String> nodes) {
        return new RaftNodeSettings(
                new NodeId(host + ":" + port),
                host,
                port,
                host,
                port,
                Optional.empty(),
                Optional.empty(),
                nodes.stream().map(Peer::of).toList(),
                false,
                RaftSettings.of(Duration.ofSeconds(1)),
                Duration.ofSeconds(10),
                "quorate",
                "quorate.journal",
                "quorate.snapshot-store",
                Optional.empty(),
                20L * 1024 * 1024,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                Map.of());
    }
}
