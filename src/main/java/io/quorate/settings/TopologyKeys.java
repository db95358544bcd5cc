package io.quorate.settings;

import io.quorate.model.Secret;
import java.util.Map;

/** Keys for connecting to the monitored servers. */
public final class TopologyKeys {

    static final Area AREA = new Area("Access to the MySQL servers");

    public static final Key<String> MYSQL_TOPOLOGY_USER =
            AREA.text("MySQLTopologyUser").doc("Account on every monitored server.");
    public static final Key<Secret> MYSQL_TOPOLOGY_PASSWORD =
            AREA.secret("MySQLTopologyPassword").doc("Password of `MySQLTopologyUser`.");
    public static final Key<String> MYSQL_TOPOLOGY_CREDENTIALS_CONFIG_FILE = AREA.text(
                    "MySQLTopologyCredentialsConfigFile")
            .doc("Option file with `user` and `password` under `[client]`; overrides the two keys" + " above.");
    public static final Key<Map<String, String>> CREDENTIAL_SETS = AREA.mapping("CredentialSets")
            .from(Origin.QUORATE)
            .doc("Named option files, selected by a cluster's [policy](../recovery/policies.md):"
                    + " `{\"billing\": \"/etc/quorate/billing.cnf\"}`.");
    public static final Key<String> MYSQL_TOPOLOGY_BIND_ADDRESS = AREA.text("MySQLTopologyBindAddress")
            .from(Origin.QUORATE)
            .doc("Local IP address from which the node connects to servers of the same address family, like"
                    + " `mysql --bind-address`; empty = the system chooses.");
    public static final Key<Boolean> MYSQL_TOPOLOGY_USE_MUTUAL_TLS =
            AREA.flag("MySQLTopologyUseMutualTLS", false).doc("Use TLS to every monitored server.");
    public static final Key<Boolean> MYSQL_TOPOLOGY_USE_MIXED_TLS = AREA.flag("MySQLTopologyUseMixedTLS", true)
            .doc("Connect without TLS first, and use TLS if the server requires it or refuses the" + " login.");
    public static final Key<Integer> TLS_CACHE_TTL_FACTOR = AREA.nonNegativeInteger("TLSCacheTTLFactor", 100)
            .doc("How long a server's TLS requirement is cached, in multiples of"
                    + " `InstancePollSeconds`; 0 = no expiry.");
    public static final Key<String> MYSQL_TOPOLOGY_SSL_PRIVATE_KEY_FILE =
            AREA.text("MySQLTopologySSLPrivateKeyFile").doc("Client private key for monitored servers (PEM).");
    public static final Key<String> MYSQL_TOPOLOGY_SSL_CERT_FILE =
            AREA.text("MySQLTopologySSLCertFile").doc("Client certificate for monitored servers (PEM).");
    public static final Key<String> MYSQL_TOPOLOGY_SSL_CA_FILE =
            AREA.text("MySQLTopologySSLCAFile").doc("CA certificates that verify monitored servers (PEM).");
    public static final Key<Boolean> MYSQL_TOPOLOGY_SSL_SKIP_VERIFY =
            AREA.flag("MySQLTopologySSLSkipVerify", false).doc("Do not verify the certificates of monitored servers.");
    public static final Key<Integer> MYSQL_TOPOLOGY_MAX_ALLOWED_PACKET = AREA.integer(
                    "MySQLTopologyMaxAllowedPacket", -1)
            .atLeast(-1)
            .from(Origin.PERCONA)
            .doc("Largest packet in bytes, raised to at least 1 MiB; -1 or 0 = the server's limit.");
    public static final Key<Integer> MYSQL_DISCOVERY_READ_TIMEOUT_SECONDS = AREA.nonNegativeInteger(
                    "MySQLDiscoveryReadTimeoutSeconds", 10)
            .atLeast(1)
            .doc("Read timeout for each statement of a probe.");
    public static final Key<Integer> MYSQL_TOPOLOGY_READ_TIMEOUT_SECONDS = AREA.nonNegativeInteger(
                    "MySQLTopologyReadTimeoutSeconds", 600)
            .doc("Read timeout for other statements on a monitored server; 0 = the maximum, 20 days.");
    public static final Key<Integer> DEFAULT_INSTANCE_PORT = AREA.port("DefaultInstancePort", 3306)
            .requiresRestart()
            .doc("Port used when a server address has no port.");
    public static final Key<Boolean> USE_SUPER_READ_ONLY =
            AREA.flag("UseSuperReadOnly", false).doc("Set and clear `super_read_only` together with `read_only`.");
    public static final Key<String> REPLICATION_CREDENTIALS_QUERY = AREA.text("ReplicationCredentialsQuery")
            .doc("Query that returns the replication user and password, then optionally the paths of"
                    + " the CA, certificate and key files on that server.");
    public static final Key<Integer> MAX_CONCURRENT_REPLICA_OPERATIONS = AREA.nonNegativeInteger(
                    "MaxConcurrentReplicaOperations", 5)
            .atLeast(1)
            .doc("How many replicas of one source are changed at the same time.");
    public static final Key<Integer> INSTANCE_BULK_OPERATIONS_WAIT_TIMEOUT_SECONDS = AREA.nonNegativeInteger(
                    "InstanceBulkOperationsWaitTimeoutSeconds", 10)
            .doc("Timeout per replica when several replicas are stopped together.");
    public static final Key<Boolean> SKIP_MAXSCALE_CHECK = AREA.flag("SkipMaxScaleCheck", true)
            .doc("Skip the check for MaxScale binlog servers, which saves one statement per probe.");
    public static final Key<Integer> PROBE_TIMEOUT_SECONDS = AREA.nonNegativeInteger("ProbeTimeoutSeconds", 0)
            .from(Origin.QUORATE)
            .doc("Timeout of a whole probe, after the login. 0 = `MySQLConnectTimeoutSeconds` +"
                    + " `MySQLDiscoveryReadTimeoutSeconds` + 2.");
    public static final Key<Integer> PING_INTERVAL_MILLISECONDS = AREA.nonNegativeInteger("PulseMilliseconds", 100)
            .between(10, 60_000)
            .from(Origin.QUORATE)
            .doc("Ping interval for primaries, intermediate sources and fenced servers. A shorter"
                    + " interval detects failures sooner and sends more packets.");
    public static final Key<Integer> PING_TIMEOUT_MILLISECONDS = AREA.nonNegativeInteger(
                    "PulseTimeoutMilliseconds", 400)
            .between(10, 60_000)
            .from(Origin.QUORATE)
            .doc("Ping [timeout](probing.md#timeouts), per reply. A missed ping triggers probes of the"
                    + " server and its replicas, and is not enough for a failover. Keep it above the"
                    + " round-trip time.");
    public static final Key<Integer> MAX_PINGS_PER_SECOND = AREA.nonNegativeInteger("MaxPingsPerSecond", 300)
            .from(Origin.QUORATE)
            .doc("Budget for pings of healthy sources; 0 = no limit. Above it, the interval grows to at most 2 s,"
                    + " and a closed connection triggers a ping at once. See [pings](probe-scheduling.md#pings).");
    public static final Key<Integer> WRITE_PROBE_SECONDS = AREA.nonNegativeInteger("WriteProbeSeconds", 0)
            .from(Origin.QUORATE)
            .doc("Interval at which the leader tests commits by writing one row on each writable"
                    + " primary that has replicas; 0 = off.");
    public static final Key<Integer> WRITE_PROBE_TIMEOUT_SECONDS = AREA.nonNegativeInteger(
                    "WriteProbeTimeoutSeconds", 5)
            .between(1, 3600)
            .from(Origin.QUORATE)
            .doc("Commit timeout of the write probe. Set it above the longest backup lock.");
    public static final Key<String> WRITE_PROBE_TABLE = AREA.text("WriteProbeTable", "quorate.write_probe")
            .from(Origin.QUORATE)
            .doc("Table of the write probe, `schema.table`; created if missing. The account needs"
                    + " SELECT, INSERT and UPDATE on it, and CREATE unless it exists.");
    public static final Key<String> PROVIDER_TYPE = AREA.word("ProviderType", "mysql", "mysql", "postgresql")
            .from(Origin.PROXYSQL)
            .unsupported(Status.Unsupported.POSTGRESQL)
            .doc("Type of the monitored servers.");
    public static final Key<String> POSTGRESQL_TOPOLOGY_USER = AREA.text("PostgreSQLTopologyUser")
            .from(Origin.PROXYSQL)
            .unsupported(Status.Unsupported.POSTGRESQL)
            .doc("The account on PostgreSQL servers.");
    public static final Key<Secret> POSTGRESQL_TOPOLOGY_PASSWORD = AREA.secret("PostgreSQLTopologyPassword")
            .from(Origin.PROXYSQL)
            .unsupported(Status.Unsupported.POSTGRESQL)
            .doc("Password of `PostgreSQLTopologyUser`.");
    public static final Key<String> POSTGRESQL_SSL_MODE = AREA.word(
                    "PostgreSQLSSLMode", "require", "disable", "require", "verify-ca", "verify-full")
            .from(Origin.PROXYSQL)
            .unsupported(Status.Unsupported.POSTGRESQL)
            .doc("TLS mode for PostgreSQL servers.");

    private TopologyKeys() {}
}
