package io.quorate.settings;

import io.quorate.model.Secret;

/** The database in which a node keeps its own state. */
public final class BackendKeys {

    static final Area AREA = new Area("Backend database");

    public static final Key<String> BACKEND_DB = AREA.text("BackendDB", "mysql")
            .restart()
            .says("Database that stores this node's state: `sqlite` (built in) or `mysql`.");
    public static final Key<String> SQLITE3_DATA_FILE = AREA.text("SQLite3DataFile")
            .restart()
            .says("Locates a single node's SQLite database: `NAME.db` gives `NAME-log.db` in the same"
                    + " directory, so that orchestrator's file is untouched. `:memory:` gives"
                    + " `quorate-log.db` in the working directory.");
    public static final Key<Boolean> SKIP_ORCHESTRATOR_DATABASE_UPDATE = AREA.flag(
                    "SkipOrchestratorDatabaseUpdate", false)
            .restart()
            .notYet()
            .says("Do not create or upgrade the backend schema at start-up.");
    public static final Key<Boolean> PANIC_IF_DIFFERENT_DATABASE_DEPLOY = AREA.flag(
                    "PanicIfDifferentDatabaseDeploy", false)
            .restart()
            .notYet()
            .says("Refuse to start if another version created the backend schema.");
    public static final Key<String> MYSQL_ORCHESTRATOR_HOST =
            AREA.text("MySQLOrchestratorHost").restart().says("Host of the MySQL backend; empty = this machine.");
    public static final Key<Integer> MYSQL_ORCHESTRATOR_PORT =
            AREA.port("MySQLOrchestratorPort", 3306).restart().says("Port of the MySQL backend.");
    public static final Key<String> MYSQL_ORCHESTRATOR_DATABASE =
            AREA.text("MySQLOrchestratorDatabase").restart().says("Backend schema; created if missing.");
    public static final Key<String> MYSQL_ORCHESTRATOR_USER =
            AREA.text("MySQLOrchestratorUser").restart().says("Account on the MySQL backend.");
    public static final Key<Secret> MYSQL_ORCHESTRATOR_PASSWORD =
            AREA.secret("MySQLOrchestratorPassword").restart().says("Password of the backend account.");
    public static final Key<String> MYSQL_ORCHESTRATOR_CREDENTIALS_CONFIG_FILE = AREA.text(
                    "MySQLOrchestratorCredentialsConfigFile")
            .restart()
            .says("Option file with `user` and `password` under `[client]`; overrides the two keys" + " above.");
    public static final Key<Integer> MYSQL_ORCHESTRATOR_MAX_POOL_CONNECTIONS = AREA.count(
                    "MySQLOrchestratorMaxPoolConnections", 128)
            .restart()
            .says("Maximum number of backend connections. Currently ignored: the backend uses its"
                    + " built-in pool size.");
    public static final Key<Integer> MYSQL_ORCHESTRATOR_READ_TIMEOUT_SECONDS = AREA.count(
                    "MySQLOrchestratorReadTimeoutSeconds", 30)
            .restart()
            .says("Read timeout for the backend. Currently ignored: the backend uses its built-in" + " timeouts.");
    public static final Key<Boolean> MYSQL_ORCHESTRATOR_REJECT_READ_ONLY = AREA.flag(
                    "MySQLOrchestratorRejectReadOnly", false)
            .restart()
            .notYet()
            .says("Drop a connection after a read-only error, for a backend behind a failover proxy.");
    public static final Key<Boolean> MYSQL_ORCHESTRATOR_USE_MUTUAL_TLS = AREA.flag(
                    "MySQLOrchestratorUseMutualTLS", false)
            .restart()
            .notYet("TLS to the backend is not enforced")
            .says("Use TLS to the backend, with a client certificate if one is set.");
    public static final Key<String> MYSQL_ORCHESTRATOR_SSL_PRIVATE_KEY_FILE = AREA.text(
                    "MySQLOrchestratorSSLPrivateKeyFile")
            .restart()
            .notYet()
            .says("Client private key for the backend (PEM).");
    public static final Key<String> MYSQL_ORCHESTRATOR_SSL_CERT_FILE = AREA.text("MySQLOrchestratorSSLCertFile")
            .restart()
            .notYet()
            .says("Client certificate for the backend (PEM).");
    public static final Key<String> MYSQL_ORCHESTRATOR_SSL_CA_FILE = AREA.text("MySQLOrchestratorSSLCAFile")
            .restart()
            .notYet()
            .says("CA certificates that verify the backend (PEM).");
    public static final Key<Boolean> MYSQL_ORCHESTRATOR_SSL_SKIP_VERIFY = AREA.flag(
                    "MySQLOrchestratorSSLSkipVerify", false)
            .restart()
            .notYet()
            .says("Do not verify the backend's certificate.");
    public static final Key<Integer> MYSQL_ORCHESTRATOR_MAX_ALLOWED_PACKET = AREA.integer(
                    "MySQLOrchestratorMaxAllowedPacket", -1)
            .atLeast(-1)
            .from(Origin.PERCONA)
            .restart()
            .notYet()
            .says("Largest packet in bytes; -1 = the driver's default, 0 = ask the server.");
    public static final Key<Integer> MYSQL_CONNECT_TIMEOUT_SECONDS = AREA.count("MySQLConnectTimeoutSeconds", 2)
            .restart()
            .atLeast(1)
            .says("Connect timeout for monitored servers.");
    public static final Key<Integer> MYSQL_CONNECTION_LIFETIME_SECONDS = AREA.count("MySQLConnectionLifetimeSeconds", 0)
            .restart()
            .says("Maximum age of a connection to a monitored server; 0 = no limit.");
    public static final Key<Integer> INSTANCE_WRITE_BUFFER_SIZE = AREA.integer("InstanceWriteBufferSize", 100)
            .restart()
            .noMeaning("Probe results are kept in memory.")
            .says("Batch size of instance writes.");
    public static final Key<Boolean> BUFFER_INSTANCE_WRITES = AREA.flag("BufferInstanceWrites", false)
            .noMeaning("See `InstanceWriteBufferSize`.")
            .says("Batch instance writes.");
    public static final Key<Integer> INSTANCE_FLUSH_INTERVAL_MILLISECONDS = AREA.integer(
                    "InstanceFlushIntervalMilliseconds", 100)
            .restart()
            .noMeaning("See `InstanceWriteBufferSize`.")
            .says("Flush interval of instance writes.");

    private BackendKeys() {}
}
