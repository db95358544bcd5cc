package io.quorate.app.settings;

import io.quorate.config.Configuration;
import io.quorate.config.NodeAddress;
import io.quorate.config.keys.HttpSecurityKeys;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.RaftKeys;
import io.quorate.consensus.raft.actor.Peer;
import io.quorate.consensus.raft.actor.RaftNodeSettings;
import io.quorate.consensus.raft.core.RaftSettings;
import io.quorate.consensus.raft.core.membership.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Maps the configuration to this node's Raft settings. */
public final class RaftSettingsMapper {

    private static final String LOG_NAME = "quorate";
    private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(10);
    private static final long SNAPSHOT_BYTES_PER_SECOND = 20L * 1024 * 1024;

    private RaftSettingsMapper() {}

    public static boolean isRaftMode(Configuration config) {
        return config.get(RaftKeys.LOG_MODE).equals("raft");
    }

    public static RaftNodeSettings settings(Configuration config) {
        NodeAddress bindAddress = address(config.get(RaftKeys.RAFT_BIND), config);
        NodeAddress advertisedAddress = advertisedAddress(config);
        NodeId id = new NodeId(config.get(RaftKeys.NODE_ID));
        List<Peer> peers = peers(config);
        return new RaftNodeSettings(
                id,
                bindAddress.host(),
                bindAddress.port(),
                bracketIfIpv6(advertisedAddress.host()),
                advertisedAddress.port(),
                config.optionalText(RaftKeys.DATA_CENTER),
                httpUri(config),
                peers,
                !config.get(RaftKeys.RAFT_JOIN).isEmpty(),
                raftSettings(config),
                PROPOSAL_TIMEOUT,
                LOG_NAME,
                "quorate.journal",
                "quorate.snapshot-store",
                Optional.of(dataDirectory(config)),
                SNAPSHOT_BYTES_PER_SECOND,
                tls(config),
                Optional.empty(),
                Optional.empty(),
                /* formsAkkaCluster= */ true,
                Map.of());
    }

    /** Returns {@code RaftDataDir} as an absolute path. */
    public static Path dataDirectory(Configuration config) {
        return Path.of(config.get(RaftKeys.RAFT_DATA_DIR)).toAbsolutePath();
    }

    /** The address at which other nodes reach this node. */
    public static NodeAddress advertisedAddress(Configuration config) {
        return address(config.get(RaftKeys.RAFT_ADVERTISE), config);
    }

    private static List<Peer> peers(Configuration config) {
        List<Peer> configuredPeers = config.get(RaftKeys.RAFT_NODES).stream()
                .map(entry -> peer(entry, config))
                .toList();
        return configuredPeers.isEmpty() && config.get(RaftKeys.RAFT_JOIN).isEmpty()
                ? List.of(new Peer(
                        new NodeId(config.get(RaftKeys.NODE_ID)),
                        advertisedAddress(config).toString()))
                : configuredPeers;
    }

    /** Parses an entry of the form {@code [id@]host[:port]}. */
    private static Peer peer(String entry, Configuration config) {
        int atSignIndex = entry.indexOf('@');
        String address = address(entry.substring(atSignIndex + 1), config).toString();
        return atSignIndex < 0 ? Peer.of(address) : new Peer(new NodeId(entry.substring(0, atSignIndex)), address);
    }

    private static RaftSettings raftSettings(Configuration config) {
        RaftSettings defaults = RaftSettings.of(config.duration(RaftKeys.RAFT_ELECTION_TIMEOUT_MILLIS));
        return new RaftSettings(
                defaults.electionTimeout(),
                config.get(RaftKeys.RAFT_HEARTBEAT_MILLIS) == 0
                        ? defaults.heartbeat()
                        : config.duration(RaftKeys.RAFT_HEARTBEAT_MILLIS),
                defaults.lease(),
                defaults.leaseReads(),
                defaults.maxAppendBytes(),
                defaults.maxAppendEntries(),
                defaults.maxInflightMessages(),
                defaults.maxInflightBytes(),
                defaults.maxPendingProposals(),
                defaults.maxPendingBytes(),
                config.get(RaftKeys.RAFT_SNAPSHOT_ENTRIES),
                config.get(RaftKeys.RAFT_SNAPSHOT_BYTES),
                config.get(RaftKeys.RAFT_KEEP_ENTRIES));
    }

    /**
     * Returns {@code HTTPAdvertise} if it is set, and otherwise the advertised Raft host with the HTTP port. In the
     * second case, the result is empty if the HTTP port is 0, which lets the operating system choose.
     */
    private static Optional<String> httpUri(Configuration config) {
        if (!config.get(RaftKeys.HTTP_ADVERTISE).isEmpty()) {
            return config.optionalText(RaftKeys.HTTP_ADVERTISE);
        }
        int port = HttpSettingsMapper.port(config);
        return port == 0
                ? Optional.empty()
                : Optional.of((config.get(HttpSecurityKeys.USE_SSL) ? "https://" : "http://")
                        + bracketIfIpv6(advertisedAddress(config).host()) + ":" + port);
    }

    private static Optional<RaftNodeSettings.Tls> tls(Configuration config) {
        if (!config.get(RaftKeys.RAFT_TLS_ENABLED)) {
            return Optional.empty();
        }
        return Optional.of(new RaftNodeSettings.Tls(
                file(RaftKeys.RAFT_TLS_CERT_FILE, HttpSecurityKeys.SSL_CERT_FILE, config),
                file(RaftKeys.RAFT_TLS_PRIVATE_KEY_FILE, HttpSecurityKeys.SSL_PRIVATE_KEY_FILE, config),
                file(RaftKeys.RAFT_TLS_CA_FILE, HttpSecurityKeys.SSL_CA_FILE, config)));
    }

    private static Path file(Key<String> key, Key<String> fallbackKey, Configuration config) {
        return Path.of(config.optionalText(key).orElseGet(() -> config.get(fallbackKey)));
    }

    private static String bracketIfIpv6(String host) {
        return host.contains(":") ? "[" + host + "]" : host;
    }

    private static NodeAddress address(String text, Configuration config) {
        return NodeAddress.parse(text, config.get(RaftKeys.DEFAULT_RAFT_PORT))
                .orElseThrow(() -> new IllegalArgumentException("\"" + text + "\" is not a valid Raft address"));
    }
}
