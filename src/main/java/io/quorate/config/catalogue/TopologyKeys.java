package io.quorate.config.catalogue;

import static io.quorate.config.catalogue.Draft.count;
import static io.quorate.config.catalogue.Draft.flag;
import static io.quorate.config.catalogue.Draft.integer;
import static io.quorate.config.catalogue.Draft.mapping;
import static io.quorate.config.catalogue.Draft.port;
import static io.quorate.config.catalogue.Draft.secret;
import static io.quorate.config.catalogue.Draft.text;
import static io.quorate.config.catalogue.Draft.word;

import java.util.List;

/** How the servers being watched are reached. */
final class TopologyKeys {

    static final List<Key> KEYS = List.of(
            text("MySQLTopologyUser").says("Account on every monitored server."),
            secret("MySQLTopologyPassword").says("Password of `MySQLTopologyUser`."),
            text("MySQLTopologyCredentialsConfigFile")
                    .says("Option file with `user` and `password` under `[client]`; overrides the two keys"
                            + " above."),
            mapping("CredentialSets")
                    .from(Origin.QUORATE)
                    .says("Named option files, selected by a cluster's [policy](../recovery/policies.md):"
                            + " `{\"billing\": \"/etc/quorate/billing.cnf\"}`."),
            text("MySQLTopologyBindAddress")
                    .restart()
                    .from(Origin.QUORATE)
                    .says("Local IP address from which the node connects to servers of the same address family, like"
                            + " `mysql --bind-address`; empty = the system chooses."),
            flag("MySQLTopologyUseMutualTLS", false).restart().says("Use TLS to every monitored server."),
            flag("MySQLTopologyUseMixedTLS", true)
                    .restart()
                    .says("Connect without TLS first, and use TLS if the server requires it or refuses the"
                            + " login."),
            count("TLSCacheTTLFactor", 100)
                    .notYet()
                    .says("How long a server's TLS requirement is cached, in multiples of" + " `InstancePollSeconds`."),
            text("MySQLTopologySSLPrivateKeyFile").restart().says("Client private key for monitored servers (PEM)."),
            text("MySQLTopologySSLCertFile").restart().says("Client certificate for monitored servers (PEM)."),
            text("MySQLTopologySSLCAFile").restart().says("CA certificates that verify monitored servers (PEM)."),
            flag("MySQLTopologySSLSkipVerify", false)
                    .restart()
                    .says("Do not verify the certificates of monitored servers."),
            integer("MySQLTopologyMaxAllowedPacket", -1)
                    .atLeast(-1)
                    .from(Origin.PERCONA)
                    .notYet()
                    .says("Largest packet in bytes; -1 = the driver's default, 0 = ask the server."),
            count("MySQLDiscoveryReadTimeoutSeconds", 10)
                    .restart()
                    .atLeast(1)
                    .says("Read timeout for each statement of a probe."),
            count("MySQLTopologyReadTimeoutSeconds", 600)
                    .restart()
                    .says("Read timeout for other statements on a monitored server. Must be above 0."),
            port("DefaultInstancePort", 3306).restart().says("Port of a server that is named without one."),
            flag("UseSuperReadOnly", false).says("Set and clear `super_read_only` together with `read_only`."),
            text("ReplicationCredentialsQuery")
                    .restart()
                    .says("Query that returns the replication user and password, then optionally the paths of"
                            + " the CA, certificate and key files on that server."),
            count("MaxConcurrentReplicaOperations", 5)
                    .atLeast(1)
                    .says("How many replicas of one source are changed at the same time."),
            count("InstanceBulkOperationsWaitTimeoutSeconds", 10)
                    .says("Timeout per replica when several replicas are stopped together."),
            flag("SkipMaxScaleCheck", true)
                    .restart()
                    .says("Skip the check for MaxScale binlog servers, which saves one statement per probe."),
            count("ProbeTimeoutSeconds", 0)
                    .restart()
                    .from(Origin.QUORATE)
                    .says("Timeout of a whole probe, after the login. 0 = `MySQLConnectTimeoutSeconds` +"
                            + " `MySQLDiscoveryReadTimeoutSeconds` + 2."),
            count("PulseMilliseconds", 100)
                    .restart()
                    .between(10, 60_000)
                    .from(Origin.QUORATE)
                    .says("Ping interval for primaries, intermediate sources and fenced servers. A shorter"
                            + " interval detects failures sooner and sends more packets."),
            count("PulseTimeoutMilliseconds", 400)
                    .restart()
                    .between(10, 60_000)
                    .from(Origin.QUORATE)
                    .says("Ping [timeout](../monitoring.md), per reply. A missed ping triggers probes of the"
                            + " server and its replicas, and is not enough for a failover. Keep it above the"
                            + " round-trip time."),
            count("WriteProbeSeconds", 0)
                    .from(Origin.QUORATE)
                    .restart()
                    .says("Interval at which the leader tests commits by writing one row on each writable"
                            + " primary that has replicas; 0 = off."),
            count("WriteProbeTimeoutSeconds", 5)
                    .between(1, 3600)
                    .from(Origin.QUORATE)
                    .restart()
                    .says("Commit timeout of the write probe. Set it above the longest backup lock."),
            text("WriteProbeTable", "quorate.write_probe")
                    .from(Origin.QUORATE)
                    .restart()
                    .says("Table of the write probe, `schema.table`; created if missing. The account needs"
                            + " SELECT, INSERT and UPDATE on it, and CREATE unless it exists."),
            word("ProviderType", "mysql", "mysql", "postgresql")
                    .from(Origin.PROXYSQL)
                    .restart()
                    .notYet("servers are taken to be MySQL or MariaDB")
                    .says("Type of the monitored servers."),
            text("PostgreSQLTopologyUser").from(Origin.PROXYSQL).notYet().says("The account on PostgreSQL servers."),
            secret("PostgreSQLTopologyPassword")
                    .from(Origin.PROXYSQL)
                    .notYet()
                    .says("Password of `PostgreSQLTopologyUser`."),
            word("PostgreSQLSSLMode", "require", "disable", "require", "verify-ca", "verify-full")
                    .from(Origin.PROXYSQL)
                    .notYet()
                    .says("TLS mode for PostgreSQL servers."));

    private TopologyKeys() {}
}
