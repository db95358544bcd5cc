package io.quorate.config.keys;

import io.quorate.model.Secret;

/** Keys for publishing the address of each primary. */
public final class PublishingKeys {

    static final Area AREA = new Area("Key-value stores and proxies");

    public static final Key<String> KV_CLUSTER_MASTER_PREFIX = AREA.text("KVClusterMasterPrefix", "mysql/master")
            .requiresRestart()
            .doc("Prefix of the keys that name each cluster's primary.");
    public static final Key<String> CONSUL_ADDRESS = AREA.text("ConsulAddress")
            .requiresRestart()
            .doc("`host:port` of a Consul agent for [service"
                    + " discovery](../recovery/service-discovery.md); empty = off.");
    public static final Key<String> CONSUL_SCHEME = AREA.choice("ConsulScheme", "http", "http", "https")
            .requiresRestart()
            .doc("Protocol of the Consul agent. With `https` its certificate is verified.");
    public static final Key<Secret> CONSUL_ACL_TOKEN =
            AREA.secret("ConsulAclToken").requiresRestart().doc("Consul ACL token.");
    public static final Key<String> CONSUL_CA_FILE = AREA.text("ConsulCAFile")
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("CA certificates that verify Consul (PEM); empty = the JDK's trust store.");
    public static final Key<Boolean> CONSUL_SKIP_VERIFY = AREA.flag("ConsulSkipVerify", false)
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("Do not verify Consul's certificate. orchestrator never verifies it.");
    public static final Key<Boolean> CONSUL_CROSS_DATA_CENTER_DISTRIBUTION = AREA.flag(
                    "ConsulCrossDataCenterDistribution", false)
            .requiresRestart()
            .doc("Publish the address of each primary in all data centers that Consul knows.");
    public static final Key<String> CONSUL_KV_STORE_PROVIDER = AREA.choice(
                    "ConsulKVStoreProvider", "consul", "consul", "consul-txn", "consul_txn")
            .fallbackForInvalidValue("consul")
            .requiresRestart()
            .doc("All values have the same effect: Quorate writes a cluster's keys in one transaction, so"
                    + " that Consul can reject a write from a node with outdated information.");
    public static final Key<Integer> CONSUL_MAX_KVS_PER_TRANSACTION = AREA.integer("ConsulMaxKVsPerTransaction", 5)
            .requiresRestart()
            .doc("Has no effect, because Quorate writes the keys of a cluster (at most six) in one"
                    + " transaction. In orchestrator, this is the number of keys per transaction, 5 to 64.");
    public static final Key<String> ZK_ADDRESS =
            AREA.text("ZkAddress").requiresRestart().doc("ZooKeeper servers, `host[:port],…`; empty = none.");
    public static final Key<String> ETCD_ADDRESS = AREA.text("EtcdAddress")
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("Endpoints of etcd 3.4 or later, `http[s]://host[:port],…`; empty = off.");
    public static final Key<String> ETCD_USER = AREA.text("EtcdUser")
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("User for etcd; empty = no authentication.");
    public static final Key<Secret> ETCD_PASSWORD =
            AREA.secret("EtcdPassword").from(Origin.QUORATE).requiresRestart().doc("Password of `EtcdUser`.");
    public static final Key<String> ETCD_CA_FILE = AREA.text("EtcdCAFile")
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("CA certificates that verify etcd (PEM); empty = the JDK's trust store.");
    public static final Key<String> ETCD_CERT_FILE = AREA.text("EtcdCertFile")
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("Optional client certificate for etcd (PEM).");
    public static final Key<String> ETCD_KEY_FILE =
            AREA.text("EtcdKeyFile").from(Origin.QUORATE).requiresRestart().doc("Client private key for etcd (PEM).");
    public static final Key<String> PROXYSQL_ADMIN_ADDRESS = AREA.text("ProxySQLAdminAddress")
            .from(Origin.PROXYSQL)
            .doc(
                    "Host of the admin interface of a [ProxySQL](recovery/proxies.md#proxysql) that serves the only monitored"
                            + " cluster; empty = none. For several proxies or clusters, use `Proxies`.");
    public static final Key<Integer> PROXYSQL_ADMIN_PORT =
            AREA.port("ProxySQLAdminPort", 6032).from(Origin.PROXYSQL).doc("ProxySQL admin port.");
    public static final Key<String> PROXYSQL_ADMIN_USER =
            AREA.text("ProxySQLAdminUser", "admin").from(Origin.PROXYSQL).doc("ProxySQL admin user.");
    public static final Key<Secret> PROXYSQL_ADMIN_PASSWORD =
            AREA.secret("ProxySQLAdminPassword").from(Origin.PROXYSQL).doc("ProxySQL admin password.");
    public static final Key<Boolean> PROXYSQL_ADMIN_USE_TLS = AREA.flag("ProxySQLAdminUseTLS", false)
            .from(Origin.PROXYSQL)
            .doc(
                    "With `true`, require TLS to ProxySQL, verified against the JDK's trust store. If not stated, TLS is used when offered.");
    public static final Key<Integer> PROXYSQL_WRITER_HOSTGROUP = AREA.nonNegativeInteger("ProxySQLWriterHostgroup", 0)
            .from(Origin.PROXYSQL)
            .doc("Host group of the primary; 0 = do not update ProxySQL.");
    public static final Key<Integer> PROXYSQL_READER_HOSTGROUP = AREA.nonNegativeInteger("ProxySQLReaderHostgroup", 0)
            .from(Origin.PROXYSQL)
            .doc("Host group of the replicas; 0 = none.");
    public static final Key<String> PROXYSQL_PRE_FAILOVER_ACTION = AREA.choice(
                    "ProxySQLPreFailoverAction", "offline_soft", "offline_soft", "weight_zero", "none")
            .from(Origin.PROXYSQL)
            .noEffect("The old primary is always set `OFFLINE_HARD` in the writer hostgroup.")
            .doc("What is done to the old primary in ProxySQL before a recovery.");

    private PublishingKeys() {}
}
