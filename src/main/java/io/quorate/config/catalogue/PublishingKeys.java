package io.quorate.config.catalogue;

import static io.quorate.config.catalogue.Draft.count;
import static io.quorate.config.catalogue.Draft.flag;
import static io.quorate.config.catalogue.Draft.integer;
import static io.quorate.config.catalogue.Draft.port;
import static io.quorate.config.catalogue.Draft.secret;
import static io.quorate.config.catalogue.Draft.text;
import static io.quorate.config.catalogue.Draft.word;

import java.util.List;

/** Where the address of a primary is published. */
final class PublishingKeys {

    static final List<Key> KEYS = List.of(
            text("KVClusterMasterPrefix", "mysql/master")
                    .restart()
                    .says("Prefix of the keys that name each cluster's primary."),
            text("ConsulAddress")
                    .restart()
                    .says("`host:port` of a Consul agent for [service"
                            + " discovery](../recovery/service-discovery.md); empty = off."),
            word("ConsulScheme", "http", "http", "https")
                    .restart()
                    .says("Protocol of the Consul agent. With `https` its certificate is verified."),
            secret("ConsulAclToken").restart().says("Consul ACL token."),
            text("ConsulCAFile")
                    .from(Origin.QUORATE)
                    .restart()
                    .says("CA certificates that verify Consul (PEM); empty = the JDK's trust store."),
            flag("ConsulSkipVerify", false)
                    .from(Origin.QUORATE)
                    .restart()
                    .says("Do not verify Consul's certificate, as in orchestrator."),
            flag("ConsulCrossDataCenterDistribution", false)
                    .restart()
                    .says("Write the primaries to all data centers that Consul knows."),
            word("ConsulKVStoreProvider", "consul", "consul", "consul-txn", "consul_txn")
                    .otherwise("consul")
                    .restart()
                    .says("All values behave alike: a cluster's keys are written in one transaction, which is"
                            + " needed to reject a stale node's write."),
            integer("ConsulMaxKVsPerTransaction", 5)
                    .restart()
                    .says("Keys per transaction, 5 to 64. Has no effect: each cluster uses one transaction of"
                            + " at most six keys."),
            text("ZkAddress").restart().says("ZooKeeper servers, `host[:port],…`; empty = none."),
            text("EtcdAddress")
                    .from(Origin.QUORATE)
                    .restart()
                    .says("Endpoints of etcd 3.4 or later, `http[s]://host[:port],…`; empty = off."),
            text("EtcdUser").from(Origin.QUORATE).restart().says("User for etcd; empty = no authentication."),
            secret("EtcdPassword").from(Origin.QUORATE).restart().says("Password of `EtcdUser`."),
            text("EtcdCAFile")
                    .from(Origin.QUORATE)
                    .restart()
                    .says("CA certificates that verify etcd (PEM); empty = the JDK's trust store."),
            text("EtcdCertFile").from(Origin.QUORATE).restart().says("Optional client certificate for etcd (PEM)."),
            text("EtcdKeyFile").from(Origin.QUORATE).restart().says("Client private key for etcd (PEM, PKCS #8)."),
            text("ProxySQLAdminAddress")
                    .from(Origin.PROXYSQL)
                    .notYet("ProxySQL is not told of a new primary")
                    .says("Host of the ProxySQL administration interface; empty = none."),
            port("ProxySQLAdminPort", 6032).from(Origin.PROXYSQL).notYet().says("ProxySQL admin port."),
            text("ProxySQLAdminUser", "admin").from(Origin.PROXYSQL).notYet().says("ProxySQL admin user."),
            secret("ProxySQLAdminPassword").from(Origin.PROXYSQL).notYet().says("ProxySQL admin password."),
            flag("ProxySQLAdminUseTLS", false).from(Origin.PROXYSQL).notYet().says("Use TLS to ProxySQL."),
            count("ProxySQLWriterHostgroup", 0)
                    .from(Origin.PROXYSQL)
                    .notYet()
                    .says("Host group of the primary; 0 = leave ProxySQL alone."),
            count("ProxySQLReaderHostgroup", 0)
                    .from(Origin.PROXYSQL)
                    .notYet()
                    .says("Host group of the replicas; 0 = none."),
            word("ProxySQLPreFailoverAction", "offline_soft", "offline_soft", "weight_zero", "none")
                    .from(Origin.PROXYSQL)
                    .notYet()
                    .says("What is done to the old primary in ProxySQL before a recovery."));

    private PublishingKeys() {}
}
