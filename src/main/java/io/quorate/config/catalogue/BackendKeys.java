package io.quorate.config.catalogue;

import static io.quorate.config.catalogue.Draft.count;
import static io.quorate.config.catalogue.Draft.flag;
import static io.quorate.config.catalogue.Draft.integer;
import static io.quorate.config.catalogue.Draft.port;
import static io.quorate.config.catalogue.Draft.secret;
import static io.quorate.config.catalogue.Draft.text;

import java.util.List;

/** The database in which a node keeps its own state. */
final class BackendKeys {

    static final List<Key> KEYS = List.of(
            text("BackendDB", "mysql")
                    .restart()
                    .says("Database that stores this node's state: `sqlite` (built in) or `mysql`."),
            text("SQLite3DataFile")
                    .restart()
                    .says("Locates a single node's SQLite database: `NAME.db` gives `NAME-log.db` in the same"
                            + " directory, so that orchestrator's file is untouched. `:memory:` gives"
                            + " `quorate-log.db` in the working directory."),
            flag("SkipOrchestratorDatabaseUpdate", false)
                    .restart()
                    .notYet()
                    .says("Do not create or upgrade the backend schema at start-up."),
            flag("PanicIfDifferentDatabaseDeploy", false)
                    .restart()
                    .notYet()
                    .says("Refuse to start if another version created the backend schema."),
            text("MySQLOrchestratorHost").restart().says("Host of the MySQL backend; empty = this machine."),
            port("MySQLOrchestratorPort", 3306).restart().says("Port of the MySQL backend."),
            text("MySQLOrchestratorDatabase").restart().says("Backend schema; created if missing."),
            text("MySQLOrchestratorUser").restart().says("Account on the MySQL backend."),
            secret("MySQLOrchestratorPassword").restart().says("Password of the backend account."),
            text("MySQLOrchestratorCredentialsConfigFile")
                    .restart()
                    .says("Option file with `user` and `password` under `[client]`; overrides the two keys"
                            + " above."),
            count("MySQLOrchestratorMaxPoolConnections", 128)
                    .restart()
                    .says("Maximum number of backend connections. Currently ignored: the backend uses its"
                            + " built-in pool size."),
            count("MySQLOrchestratorReadTimeoutSeconds", 30)
                    .restart()
                    .says("Read timeout for the backend. Currently ignored: the backend uses its built-in"
                            + " timeouts."),
            flag("MySQLOrchestratorRejectReadOnly", false)
                    .restart()
                    .notYet()
                    .says("Drop a connection after a read-only error, for a backend behind a failover proxy."),
            flag("MySQLOrchestratorUseMutualTLS", false)
                    .restart()
                    .notYet("the connection to the own database is not encrypted on demand")
                    .says("Use TLS to the backend, with a client certificate if one is set."),
            text("MySQLOrchestratorSSLPrivateKeyFile")
                    .restart()
                    .notYet()
                    .says("Client private key for the backend (PEM)."),
            text("MySQLOrchestratorSSLCertFile").restart().notYet().says("Client certificate for the backend (PEM)."),
            text("MySQLOrchestratorSSLCAFile")
                    .restart()
                    .notYet()
                    .says("CA certificates that verify the backend (PEM)."),
            flag("MySQLOrchestratorSSLSkipVerify", false)
                    .restart()
                    .notYet()
                    .says("Do not verify the backend's certificate."),
            integer("MySQLOrchestratorMaxAllowedPacket", -1)
                    .atLeast(-1)
                    .from(Origin.PERCONA)
                    .restart()
                    .notYet()
                    .says("Largest packet in bytes; -1 = the driver's default, 0 = ask the server."),
            count("MySQLConnectTimeoutSeconds", 2).restart().atLeast(1).says("Connect timeout for monitored servers."),
            count("MySQLConnectionLifetimeSeconds", 0)
                    .restart()
                    .says("Maximum age of a connection to a monitored server; 0 = no limit."),
            integer("InstanceWriteBufferSize", 100)
                    .restart()
                    .noMeaning("What is seen of the servers is kept in memory;"
                            + " there is no buffer of rows to be written.")
                    .says("Batch size of instance writes."),
            flag("BufferInstanceWrites", false)
                    .noMeaning("See `InstanceWriteBufferSize`.")
                    .says("Batch instance writes."),
            integer("InstanceFlushIntervalMilliseconds", 100)
                    .restart()
                    .noMeaning("See `InstanceWriteBufferSize`.")
                    .says("Flush interval of instance writes."));

    private BackendKeys() {}
}
