package io.quorate.config.keys;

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
            .doc("Option file with `user` and `password` under `[client]`; overrides `MySQLTopologyUser` and"
                    + " `MySQLTopologyPassword`.");
    public static final Key<Map<String, String>> CREDENTIAL_SETS = AREA.mapping("CredentialSets")
            .from(Origin.QUORATE)
            .doc("Maps names to MySQL option files that contain credentials. A cluster's"
                    + " [policy](../recovery/policies.md) selects a file by name. Example: `{\"billing\":"
                    + " \"/etc/quorate/billing.cnf\"}`.");
    public static final Key<String> MYSQL_TOPOLOGY_BIND_ADDRESS = AREA.text("MySQLTopologyBindAddress")
            .from(Origin.QUORATE)
            .doc("Local IP address from which the node connects to monitored servers, like `mysql"
                    + " --bind-address`. Applies only to servers of the same address family (IPv4 or IPv6). If"
                    + " empty, the operating system chooses the address.");
    public static final Key<Boolean> MYSQL_TOPOLOGY_USE_MUTUAL_TLS = AREA.flag("MySQLTopologyUseMutualTLS", false)
            .doc(
                    "Refuse monitored servers that offer no TLS. A stated `false` lets passwords cross the network to such a server.");
    public static final Key<Boolean> MYSQL_TOPOLOGY_USE_MIXED_TLS = AREA.flag("MySQLTopologyUseMixedTLS", true)
            .doc(
                    "Use TLS to every monitored server that offers it. With `false`, passwords and rows are sent in plaintext.");
    public static final Key<Integer> TLS_CACHE_TTL_FACTOR = AREA.nonNegativeInteger("TLSCacheTTLFactor", 100)
            .noEffect("Quorate uses TLS whenever a server offers it.")
            .doc("How long orchestrator remembers that a server requires TLS.");
    public static final Key<String> MYSQL_TOPOLOGY_SSL_PRIVATE_KEY_FILE =
            AREA.text("MySQLTopologySSLPrivateKeyFile").doc("Client private key for monitored servers (PEM).");
    public static final Key<String> MYSQL_TOPOLOGY_SSL_CERT_FILE =
            AREA.text("MySQLTopologySSLCertFile").doc("Client certificate for monitored servers (PEM).");
    public static final Key<String> MYSQL_TOPOLOGY_SSL_CA_FILE = AREA.text("MySQLTopologySSLCAFile")
            .doc(
                    "CA certificates that verify monitored servers (PEM). If empty, certificates are verified only with `MySQLTopologyUseMutualTLS`.");
    public static final Key<Boolean> MYSQL_TOPOLOGY_SSL_SKIP_VERIFY =
            AREA.flag("MySQLTopologySSLSkipVerify", false).doc("Do not verify the certificates of monitored servers.");
    public static final Key<Integer> MYSQL_TOPOLOGY_MAX_ALLOWED_PACKET = AREA.integer(
                    "MySQLTopologyMaxAllowedPacket", -1)
            .atLeast(-1)
            .from(Origin.PERCONA)
            .doc("Maximum size of a packet sent to a monitored server, in bytes. Values below 1 MiB are"
                    + " raised to 1 MiB. With -1 or 0, the server's limit applies.");
    public static final Key<Integer> MYSQL_DISCOVERY_READ_TIMEOUT_SECONDS = AREA.nonNegativeInteger(
                    "MySQLDiscoveryReadTimeoutSeconds", 10)
            .atLeast(1)
            .doc("Read timeout for each statement of a probe.");
    public static final Key<Integer> MYSQL_TOPOLOGY_READ_TIMEOUT_SECONDS = AREA.nonNegativeInteger(
                    "MySQLTopologyReadTimeoutSeconds", 600)
            .doc("Read timeout for statements on a monitored server that are not part of a probe; 0 = the"
                    + " maximum, 20 days.");
    public static final Key<Integer> DEFAULT_INSTANCE_PORT = AREA.port("DefaultInstancePort", 3306)
            .requiresRestart()
            .doc("Port used when a server address has no port.");
    public static final Key<Boolean> USE_SUPER_READ_ONLY =
            AREA.flag("UseSuperReadOnly", true).doc("Set and clear `super_read_only` together with `read_only`.");
    public static final Key<String> REPLICATION_CREDENTIALS_QUERY = AREA.text("ReplicationCredentialsQuery")
            .doc("Query that returns the replication user and password. Optional further columns give the"
                    + " paths of the CA, certificate and key files on the queried server.");
    public static final Key<String> REPLICATION_USER = AREA.text("ReplicationUser")
            .from(Origin.QUORATE)
            .doc("Replication account that `quorate prepare` creates. A former primary replicates with it if"
                    + " neither `ReplicationCredentialsQuery` nor a replica reveals an account, as on MariaDB.");
    public static final Key<Secret> REPLICATION_PASSWORD = AREA.secret("ReplicationPassword")
            .from(Origin.QUORATE)
            .doc("Password of `ReplicationUser`. MySQL accepts at most 32 bytes, and MariaDB 96.");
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
            .doc("Timeout of a whole probe, not counting the login. With 0, the timeout is the sum of"
                    + " `MySQLConnectTimeoutSeconds`, `MySQLDiscoveryReadTimeoutSeconds` and 2 seconds.");
    public static final Key<Integer> PING_INTERVAL_MILLISECONDS = AREA.nonNegativeInteger("PulseMilliseconds", 100)
            .between(10, 60_000)
            .from(Origin.QUORATE)
            .doc("Ping interval for primaries, intermediate sources and fenced servers. A shorter"
                    + " interval detects failures sooner and sends more packets.");
    public static final Key<Integer> PING_TIMEOUT_MILLISECONDS = AREA.nonNegativeInteger(
                    "PulseTimeoutMilliseconds", 400)
            .between(10, 60_000)
            .from(Origin.QUORATE)
            .doc("[Timeout](probing.md#timeouts) for each reply to a ping. Keep it above the network's"
                    + " round-trip time. A missed ping triggers probes of the server and its replicas, but does"
                    + " not by itself cause a failover.");
    public static final Key<Integer> MAX_PINGS_PER_SECOND = AREA.nonNegativeInteger("MaxPingsPerSecond", 300)
            .from(Origin.QUORATE)
            .doc("Maximum total rate of [pings](probing.md#pings) to healthy sources; 0 = no limit. To stay"
                    + " below it, Quorate lengthens the ping interval, up to 2 seconds.");
    public static final int USUAL_WRITE_PROBE_SECONDS = 2;
    public static final Key<Integer> WRITE_PROBE_SECONDS = AREA.nonNegativeInteger("WriteProbeSeconds", 0)
            .derivedDefault(
                    USUAL_WRITE_PROBE_SECONDS,
                    "if lossless, or with `ReplacePrimaryThatCannotWrite`",
                    values -> DurabilityKeys.isLossless(values)
                            || values.get(RecoveryKeys.REPLACE_PRIMARY_THAT_CANNOT_WRITE))
            .from(Origin.QUORATE)
            .doc("Interval at which the leader checks that commits succeed, with an unlogged write on each writable"
                    + " primary that has replicas; 0 = off.");
    public static final Key<Integer> WRITE_PROBE_TIMEOUT_SECONDS = AREA.nonNegativeInteger(
                    "WriteProbeTimeoutSeconds", 5)
            .between(1, 3600)
            .from(Origin.QUORATE)
            .doc("How long the test write (see `WriteProbeSeconds`) may take to commit. Set it above the"
                    + " longest time for which a backup holds a lock.");
    public static final Key<String> WRITE_PROBE_TABLE = AREA.text("WriteProbeTable", "quorate.write_probe")
            .from(Origin.QUORATE)
            .doc("Table for the test write, as `schema.table`. `quorate prepare` creates the table, and grants"
                    + " `MySQLTopologyUser` CREATE, SELECT, INSERT and DELETE on its schema.");
    public static final Key<String> PROVIDER_TYPE = AREA.choice("ProviderType", "mysql", "mysql", "postgresql")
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
    public static final Key<String> POSTGRESQL_SSL_MODE = AREA.choice(
                    "PostgreSQLSSLMode", "require", "disable", "require", "verify-ca", "verify-full")
            .from(Origin.PROXYSQL)
            .unsupported(Status.Unsupported.POSTGRESQL)
            .doc("TLS mode for PostgreSQL servers.");

    private TopologyKeys() {}

    static boolean isWriteProbeStatedOff(Values values) {
        return values.isSetByUser(WRITE_PROBE_SECONDS) && values.get(WRITE_PROBE_SECONDS) == 0;
    }
}
