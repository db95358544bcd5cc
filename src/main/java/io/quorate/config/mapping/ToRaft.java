package io.quorate.config.mapping;

import io.quorate.config.Configuration;
import io.quorate.config.NodeAddress;
import io.quorate.raft.actor.Peer;
import io.quorate.raft.actor.RaftNodeSettings;
import io.quorate.raft.core.RaftSettings;
import io.quorate.raft.core.membership.NodeId;
import io.quorate.settings.HttpSecurityKeys;
import io.quorate.settings.Key;
import io.quorate.settings.RaftKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Maps the configuration to this node's Raft settings. */
public final class ToRaft {

    private static final String LOG_NAME = "quorate";
    private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(10);
    private static final long SNAPSHOT_BYTES_PER_SECOND = 20L * 1024 * 1024;

    private ToRaft() {}

    public static boolean isRaftMode(Configuration c) {
        return c.get(RaftKeys.LOG_MODE).equals("raft");
    }

    public static RaftNodeSettings settings(Configuration c) {
        NodeAddress bind = address(c.get(RaftKeys.RAFT_BIND), c);
        NodeAddress advertised = advertised(c);
        NodeId id = new NodeId(c.get(RaftKeys.NODE_ID));
        List<Peer> peers = peers(c);
        return new RaftNodeSettings(
                id,
                bind.host(),
                bind.port(),
                bracketed(advertised.host()),
                advertised.port(),
                c.optionalText(RaftKeys.DATA_CENTER),
                httpUri(c),
                peers,
                !c.get(RaftKeys.RAFT_JOIN).isEmpty(),
                raftSettings(c),
                PROPOSAL_TIMEOUT,
                LOG_NAME,
                "quorate.journal",
                "quorate.snapshot-store",
                Optional.of(folder(c)),
                SNAPSHOT_BYTES_PER_SECOND,
                tls(c),
                Optional.empty(),
                Optional.empty(),
                true,
                Map.of());
    }

    /** {@code RaftDataDir}. */
    public static Path folder(Configuration c) {
        return Path.of(c.get(RaftKeys.RAFT_DATA_DIR)).toAbsolutePath();
    }

    /** The address at which other nodes reach this node. */
    public static NodeAddress advertised(Configuration c) {
        return address(c.get(RaftKeys.RAFT_ADVERTISE), c);
    }

    private static List<Peer> peers(Configuration c) {
        List<Peer> listed =
                c.get(RaftKeys.RAFT_NODES).stream().map(entry -> peer(entry, c)).toList();
        return listed.isEmpty() && c.get(RaftKeys.RAFT_JOIN).isEmpty()
                ? List.of(new Peer(
                        new NodeId(c.get(RaftKeys.NODE_ID)), advertised(c).toString()))
                : listed;
    }

    /** {@code [id@]host[:port]}. */
    private static Peer peer(String entry, Configuration c) {
        int at = entry.indexOf('@');
        String address = address(entry.substring(at + 1), c).toString();
        return at < 0 ? Peer.of(address) : new Peer(new NodeId(entry.substring(0, at)), address);
    }

    private static RaftSettings raftSettings(Configuration c) {
        RaftSettings defaults = RaftSettings.of(c.duration(RaftKeys.RAFT_ELECTION_TIMEOUT_MILLIS));
        return new RaftSettings(
                defaults.electionTimeout(),
                c.get(RaftKeys.RAFT_HEARTBEAT_MILLIS) == 0
                        ? defaults.heartbeat()
                        : c.duration(RaftKeys.RAFT_HEARTBEAT_MILLIS),
                defaults.lease(),
                defaults.leaseReads(),
                defaults.maxAppendBytes(),
                defaults.maxAppendEntries(),
                defaults.maxInflightMessages(),
                defaults.maxInflightBytes(),
                defaults.maxPendingProposals(),
                defaults.maxPendingBytes(),
                c.get(RaftKeys.RAFT_SNAPSHOT_ENTRIES),
                c.get(RaftKeys.RAFT_SNAPSHOT_BYTES),
                c.get(RaftKeys.RAFT_KEEP_ENTRIES));
    }

    /**
     * {@code HTTPAdvertise}, or else the advertised Raft host with the HTTP port. Empty if the system chooses that
     * port.
     */
    private static Optional<String> httpUri(Configuration c) {
        if (!c.get(RaftKeys.HTTP_ADVERTISE).isEmpty()) {
            return c.optionalText(RaftKeys.HTTP_ADVERTISE);
        }
        int port = ToHttp.port(c);
        return port == 0
                ? Optional.empty()
                : Optional.of((c.get(HttpSecurityKeys.USE_SSL) ? "https://" : "http://")
                        + bracketed(advertised(c).host()) + ":" + port);
    }

    private static Optional<RaftNodeSettings.Tls> tls(Configuration c) {
        if (!c.get(RaftKeys.RAFT_TLS_ENABLED)) {
            return Optional.empty();
        }
        return Optional.of(new RaftNodeSettings.Tls(
                file(RaftKeys.RAFT_TLS_CERT_FILE, HttpSecurityKeys.SSL_CERT_FILE, c),
                file(RaftKeys.RAFT_TLS_PRIVATE_KEY_FILE, HttpSecurityKeys.SSL_PRIVATE_KEY_FILE, c),
                file(RaftKeys.RAFT_TLS_CA_FILE, HttpSecurityKeys.SSL_CA_FILE, c)));
    }

    private static Path file(Key<String> key, Key<String> other, Configuration c) {
        return Path.of(c.optionalText(key).orElseGet(() -> c.get(other)));
    }

    private static String bracketed(String host) {
        return host.contains(":") ? "[" + host + "]" : host;
    }

    private static NodeAddress address(String text, Configuration c) {
        return NodeAddress.parse(text, c.get(RaftKeys.DEFAULT_RAFT_PORT))
                .orElseThrow(() -> new IllegalArgumentException("\"" + text + "\" is not a valid Raft address"));
    }
}
