package io.quorate.config.keys;

import java.util.List;
import java.util.Map;

/** Keys for running several nodes as a Raft cluster. */
public final class RaftKeys {

    static final Area AREA = new Area("Raft");

    public static final Key<Boolean> RAFT_ENABLED =
            AREA.flag("RaftEnabled", false).requiresRestart().doc("Run as a member of a Raft cluster.");
    public static final Key<String> LOG_MODE = AREA.choice("LogMode", "auto", "auto", "raft", "shared", "single")
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("Whether the node runs in a Raft cluster, alone, or with others on one MySQL backend. See"
                    + " [how the mode is chosen](shared-backend.md#how-the-mode-is-chosen).");
    public static final Key<String> NODE_ID = AREA.text("NodeId")
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("Identifies this node. In a Raft cluster, the ID is permanent and defaults to"
                    + " `RaftAdvertise`, including the port. On a shared backend, the ID is the node's name and"
                    + " defaults to the host name.");
    public static final Key<String> RAFT_BIND = AREA.text("RaftBind", "127.0.0.1:10008")
            .requiresRestart()
            .doc("Listen address for Raft traffic, `host[:port]`.");
    public static final Key<String> RAFT_ADVERTISE = AREA.text("RaftAdvertise")
            .requiresRestart()
            .doc("Raft address that other nodes connect to; empty = `RaftBind`.");
    public static final Key<String> RAFT_DATA_DIR = AREA.text("RaftDataDir")
            .requiresRestart()
            .doc("Data directory of a Raft member, which holds its SQLite database; created if" + " missing.");
    public static final Key<Integer> DEFAULT_RAFT_PORT = AREA.nonNegativeInteger("DefaultRaftPort", 10_008)
            .between(0, 65_535)
            .requiresRestart()
            .doc("Port for Raft addresses that specify none; 0 = no port is added.");
    public static final Key<List<String>> RAFT_NODES = AREA.textList("RaftNodes")
            .requiresRestart()
            .doc("Raft addresses of all nodes, including this one. Use the same list on every node."
                    + " Empty = one node.");
    public static final Key<String> HTTP_ADVERTISE = AREA.text("HTTPAdvertise")
            .requiresRestart()
            .doc("API address that other nodes connect to, `scheme://host:port`. If empty, the address is"
                    + " derived from `ListenAddress` and `RaftAdvertise`. On a shared backend, the host name is"
                    + " used instead of `RaftAdvertise`.");
    public static final Key<Integer> RAFT_ELECTION_TIMEOUT_MILLIS = AREA.nonNegativeInteger(
                    "RaftElectionTimeoutMillis", 1000)
            .between(100, 60_000)
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("Election timeout, randomized between one and two times this value. The other Raft timeouts"
                    + " derive from it. Use 2000 or more if the nodes are on different continents.");
    public static final Key<Integer> RAFT_HEARTBEAT_MILLIS = AREA.nonNegativeInteger("RaftHeartbeatMillis", 0)
            .between(0, 20_000)
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("Interval of the leader's heartbeats; 0 = a tenth of `RaftElectionTimeoutMillis`.");
    public static final Key<String> DATA_CENTER = AREA.text("DataCenter")
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("Data center of this node, as shown in its status. Required by `FenceIsolatedPrimary`. If"
                    + " `ProbeAssignment` is `shared`, the data center also affects which servers this node probes.");
    public static final Key<Integer> RAFT_SNAPSHOT_ENTRIES = AREA.nonNegativeInteger("RaftSnapshotEntries", 10_000)
            .atLeast(10)
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("Take a snapshot and compact the Raft log after this many entries.");
    public static final Key<Integer> RAFT_SNAPSHOT_BYTES = AREA.nonNegativeInteger("RaftSnapshotBytes", 8 * 1024 * 1024)
            .atLeast(1024)
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("Also take a snapshot after this many bytes of entries. Capped at 1/128 of the heap.");
    public static final Key<Integer> STORE_QUOTA_MEGABYTES = AREA.nonNegativeInteger("StoreQuotaMegabytes", 0)
            .between(0, 512)
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("Size limit of Quorate's key-value store in MiB, from which [other limits](limits.md) derive;"
                    + " 0 = an eighth of the heap, but at most 512 MiB.");
    public static final Key<Integer> RAFT_KEEP_ENTRIES = AREA.nonNegativeInteger("RaftKeepEntries", 5_000)
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("Log entries retained after compaction, so that a slightly lagging follower needs no"
                    + " snapshot. The total size of these entries is also [limited](limits.md).");
    public static final Key<List<String>> RAFT_JOIN = AREA.textList("RaftJoin")
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("HTTP addresses of existing members. A new node that is not listed in `RaftNodes` joins the"
                    + " Raft cluster through these members.");
    public static final Key<Integer> RAFT_JOIN_TIMEOUT_SECONDS = AREA.nonNegativeInteger("RaftJoinTimeoutSeconds", 0)
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("How long a new node tries to find a leader before the node exits; 0 = keep trying. Applies only"
                    + " to a node that has never been a member of the Raft cluster.");
    public static final Key<Integer> RAFT_BACKEND_UNWRITABLE_SECONDS = AREA.nonNegativeInteger(
                    "RaftBackendGoneSeconds", 30)
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("A node exits if its backend has been unwritable for this long. An idle node checks the backend"
                    + " with test writes; 0 turns these checks off. A leader whose backend"
                    + " is unwritable transfers leadership after a sixth of this time.");
    public static final Key<Boolean> RAFT_TLS_ENABLED = AREA.flag("RaftTLSEnabled", false)
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("Use mutual TLS for Raft traffic. Must be stated unless `RaftBind` is a loopback address.");
    public static final Key<String> RAFT_TLS_PRIVATE_KEY_FILE = AREA.text("RaftTLSPrivateKeyFile")
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("Private key for Raft (PEM); empty = `SSLPrivateKeyFile`.");
    public static final Key<String> RAFT_TLS_CERT_FILE = AREA.text("RaftTLSCertFile")
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("Certificate for Raft (PEM); empty = `SSLCertFile`.");
    public static final Key<String> RAFT_TLS_CA_FILE = AREA.text("RaftTLSCAFile")
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("CA certificates that verify other nodes (PEM); empty = `SSLCAFile`.");
    public static final Key<String> PROBE_ASSIGNMENT = AREA.choice("ProbeAssignment", "all", "all", "shared")
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("With `all`, each node probes every server. With `shared`, the nodes divide the servers"
                    + " among themselves.");
    public static final Key<Integer> PROBE_OWNERS_PRIMARY = AREA.nonNegativeInteger("ProbeOwnersPrimary", 2)
            .atLeast(1)
            .from(Origin.QUORATE)
            .doc("How many nodes probe each primary and intermediate source if `ProbeAssignment` is" + " `shared`.");
    public static final Key<Integer> PROBE_OWNERS_REPLICA = AREA.nonNegativeInteger("ProbeOwnersReplica", 1)
            .atLeast(1)
            .from(Origin.QUORATE)
            .doc("How many nodes probe each server that has no replicas, if `ProbeAssignment` is `shared`.");
    public static final Key<Map<String, String>> PROBE_DATA_CENTER_FALLBACK = AREA.mapping("ProbeDataCenterFallback")
            .from(Origin.QUORATE)
            .doc("Maps a data center to a comma-separated list of fallback data centers. If all nodes in the"
                    + " data center are down, nodes in the fallback data centers probe its servers.");

    private RaftKeys() {}
}
