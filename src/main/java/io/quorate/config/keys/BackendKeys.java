package io.quorate.config.keys;

import io.quorate.model.Secret;

/** Keys for the backend database, in which a node stores its own state. */
public final class BackendKeys {

    static final Area AREA = new Area("Backend database");

    public static final Key<String> BACKEND_DB = AREA.text("BackendDB", "mysql")
            .requiresRestart()
            .doc("Database that stores this node's state: `sqlite` (built in) or `mysql`.");
    public static final Key<String> SQLITE3_DATA_FILE = AREA.text("SQLite3DataFile")
            .requiresRestart()
            .doc("Path of the SQLite database, `NAME.db`, in which Quorate [keeps a"
                    + " backup](backup.md#dumping-sqlite3datafile). A single node writes its journal to"
                    + " `NAME-log.db` beside it. With `:memory:`, the node stores nothing on disk, unless an earlier"
                    + " release left `quorate-log.db` in the working directory.");
    public static final Key<Boolean> SKIP_ORCHESTRATOR_DATABASE_UPDATE = AREA.flag(
                    "SkipOrchestratorDatabaseUpdate", false)
            .requiresRestart()
            .doc("Do not create the MySQL schema or the journal tables; if they are missing, the node"
                    + " refuses to start. The tables for the leader's lease are an exception: the node still"
                    + " creates those if they are missing.");
    public static final Key<Boolean> PANIC_IF_DIFFERENT_DATABASE_DEPLOY = AREA.flag(
                    "PanicIfDifferentDatabaseDeploy", false)
            .requiresRestart()
            .doc("Has the same effect as `SkipOrchestratorDatabaseUpdate`. Regardless of this key, a node"
                    + " refuses to use tables that a newer version of Quorate created.");
    public static final Key<String> MYSQL_ORCHESTRATOR_HOST = AREA.text("MySQLOrchestratorHost")
            .requiresRestart()
            .doc("Host of the MySQL backend; empty = this machine.");
    public static final Key<Integer> MYSQL_ORCHESTRATOR_PORT =
            AREA.port("MySQLOrchestratorPort", 3306).requiresRestart().doc("Port of the MySQL backend.");
    public static final Key<String> MYSQL_ORCHESTRATOR_DATABASE =
            AREA.text("MySQLOrchestratorDatabase").requiresRestart().doc("Backend schema; created if missing.");
    public static final Key<String> MYSQL_ORCHESTRATOR_USER =
            AREA.text("MySQLOrchestratorUser").requiresRestart().doc("Account on the MySQL backend.");
    public static final Key<Secret> MYSQL_ORCHESTRATOR_PASSWORD =
            AREA.secret("MySQLOrchestratorPassword").requiresRestart().doc("Password of the backend account.");
    public static final Key<String> MYSQL_ORCHESTRATOR_CREDENTIALS_CONFIG_FILE = AREA.text(
                    "MySQLOrchestratorCredentialsConfigFile")
            .requiresRestart()
            .doc("Option file with `user` and `password` under `[client]`; overrides"
                    + " `MySQLOrchestratorUser` and `MySQLOrchestratorPassword`.");
    public static final Key<Integer> MYSQL_ORCHESTRATOR_MAX_POOL_CONNECTIONS = AREA.nonNegativeInteger(
                    "MySQLOrchestratorMaxPoolConnections", 128)
            .requiresRestart()
            .doc("Maximum number of backend connections; 0 = no limit. If `LogMode` is `shared`, a node uses"
                    + " one connection. In the other modes, a node needs at least three connections and uses up"
                    + " to four.");
    public static final Key<Integer> MYSQL_ORCHESTRATOR_READ_TIMEOUT_SECONDS = AREA.nonNegativeInteger(
                    "MySQLOrchestratorReadTimeoutSeconds", 30)
            .requiresRestart()
            .doc("How long to wait for an answer from the backend before dropping the connection; 0 = one day.");
    public static final Key<Boolean> MYSQL_ORCHESTRATOR_REJECT_READ_ONLY = AREA.flag(
                    "MySQLOrchestratorRejectReadOnly", false)
            .requiresRestart()
            .doc("Drop the connection to a backend with `read_only` set, even if the account may write"
                    + " there. After a failed write, the connection is dropped regardless of this key.");
    public static final Key<Boolean> MYSQL_ORCHESTRATOR_USE_MUTUAL_TLS = AREA.flag(
                    "MySQLOrchestratorUseMutualTLS", false)
            .requiresRestart()
            .doc(
                    "Refuse a backend that offers no TLS. A stated `false` allows a login with the RSA key that such a backend sends.");
    public static final Key<String> MYSQL_ORCHESTRATOR_SSL_PRIVATE_KEY_FILE = AREA.text(
                    "MySQLOrchestratorSSLPrivateKeyFile")
            .requiresRestart()
            .doc("Client private key for the backend (PEM).");
    public static final Key<String> MYSQL_ORCHESTRATOR_SSL_CERT_FILE = AREA.text("MySQLOrchestratorSSLCertFile")
            .requiresRestart()
            .doc("Client certificate for the backend (PEM).");
    public static final Key<String> MYSQL_ORCHESTRATOR_SSL_CA_FILE = AREA.text("MySQLOrchestratorSSLCAFile")
            .requiresRestart()
            .doc(
                    "CA certificates that verify the backend (PEM). If empty, its certificate is verified only with `MySQLOrchestratorUseMutualTLS`.");
    public static final Key<Boolean> MYSQL_ORCHESTRATOR_SSL_SKIP_VERIFY = AREA.flag(
                    "MySQLOrchestratorSSLSkipVerify", false)
            .requiresRestart()
            .doc("Do not verify the backend's certificate.");
    public static final Key<Integer> MYSQL_ORCHESTRATOR_MAX_ALLOWED_PACKET = AREA.integer(
                    "MySQLOrchestratorMaxAllowedPacket", -1)
            .atLeast(-1)
            .from(Origin.PERCONA)
            .requiresRestart()
            .doc("Maximum size of a packet sent to the backend, in bytes. Values below 1 MiB are raised to 1"
                    + " MiB. With -1 or 0, the server's limit applies.");
    public static final Key<Boolean> BACKEND_ALLOW_UNSAFE_DURABILITY = AREA.flag("BackendAllowUnsafeDurability", false)
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("Accept a MySQL backend whose `innodb_flush_log_at_trx_commit` or `sync_binlog` is not 1. A"
                    + " crash of the backend's host can then lose acknowledged changes.");
    public static final Key<Integer> BACKEND_LEASE_MILLIS = AREA.nonNegativeInteger("BackendLeaseMillis", 2500)
            .between(1000, 60_000)
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("On a shared backend, another node takes over if the leader has not renewed its lease for this long.");
    public static final Key<Boolean> START_WITH_NEW_STORE = AREA.flag("StartWithNewStore", false)
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("Start with a new store even though state from [another log mode or"
                    + " backend](../backup.md#changing-the-mode-or-the-backend) still exists. Needed only for the"
                    + " first start after you change the mode or the backend.");
    public static final Key<Integer> MYSQL_CONNECT_TIMEOUT_SECONDS = AREA.nonNegativeInteger(
                    "MySQLConnectTimeoutSeconds", 2)
            .atLeast(1)
            .doc("Connect timeout for monitored servers.");
    public static final Key<Integer> MYSQL_CONNECTION_LIFETIME_SECONDS = AREA.nonNegativeInteger(
                    "MySQLConnectionLifetimeSeconds", 0)
            .doc("Maximum age of a connection to a monitored server; 0 = no limit.");
    public static final Key<Integer> INSTANCE_WRITE_BUFFER_SIZE = AREA.integer("InstanceWriteBufferSize", 100)
            .requiresRestart()
            .noEffect("Probe results are kept in memory.")
            .doc("Number of probe results written to the backend in one batch.");
    public static final Key<Boolean> BUFFER_INSTANCE_WRITES = AREA.flag("BufferInstanceWrites", false)
            .noEffect("See `InstanceWriteBufferSize`.")
            .doc("Write probe results to the backend in batches.");
    public static final Key<Integer> INSTANCE_FLUSH_INTERVAL_MILLISECONDS = AREA.integer(
                    "InstanceFlushIntervalMilliseconds", 100)
            .requiresRestart()
            .noEffect("See `InstanceWriteBufferSize`.")
            .doc("Interval at which batched probe results are written to the backend.");

    private BackendKeys() {}
}
