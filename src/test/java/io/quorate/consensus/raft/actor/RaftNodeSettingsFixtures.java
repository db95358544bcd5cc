package io.quorate.consensus.raft.actor;

import io.quorate.consensus.raft.core.RaftSettings;
import io.quorate.consensus.raft.core.membership.NodeId;
import java.nio.file.Path;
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

    public static RaftNodeSettings withWaitToJoin(RaftNodeSettings settings) {
        return copy(settings, true, settings.dataFolder(), settings.tls(), settings.formsAkkaCluster());
    }

    public static RaftNodeSettings withDataFolder(RaftNodeSettings settings, Path folder) {
        return copy(settings, settings.waitToJoin(), Optional.of(folder), settings.tls(), settings.formsAkkaCluster());
    }

    public static RaftNodeSettings withTls(RaftNodeSettings settings, RaftNodeSettings.Tls files) {
        return copy(
                settings,
                settings.waitToJoin(),
                settings.dataFolder(),
                Optional.of(files),
                settings.formsAkkaCluster());
    }

    public static RaftNodeSettings withAkkaCluster(RaftNodeSettings settings) {
        return copy(settings, settings.waitToJoin(), settings.dataFolder(), settings.tls(), true);
    }

    private static RaftNodeSettings copy(
            RaftNodeSettings settings,
            boolean waitToJoin,
            Optional<Path> dataFolder,
            Optional<RaftNodeSettings.Tls> tls,
            boolean formsAkkaCluster) {
        return new RaftNodeSettings(
                settings.node(),
                settings.bindHost(),
                settings.bindPort(),
                settings.advertisedHost(),
                settings.advertisedPort(),
                settings.dataCenter(),
                settings.httpUri(),
                settings.nodes(),
                waitToJoin,
                settings.raft(),
                settings.proposalTimeout(),
                settings.logName(),
                settings.journalPlugin(),
                settings.snapshotPlugin(),
                dataFolder,
                settings.snapshotBytesPerSecond(),
                tls,
                settings.version(),
                settings.hostname(),
                formsAkkaCluster,
                settings.capabilities());
    }
}
