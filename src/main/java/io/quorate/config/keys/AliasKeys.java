package io.quorate.config.keys;

/** Aliases of other keys: names that orchestrator has retired, and ham4db's names. */
final class AliasKeys {

    static final Area AREA = new Area("Aliases");

    static {
        AREA.text("SlaveLagQuery").aliasOf("ReplicationLagQuery");
        AREA.integer("RecoveryPeriodBlockMinutes", 60)
                .aliasOf("RecoveryPeriodBlockSeconds", "Applies only if `RecoveryPeriodBlockSeconds` is absent or 0.");
        AREA.flag("DetachLostSlavesAfterMasterFailover", true).aliasOf("DetachLostReplicasAfterMasterFailover");
        AREA.flag("MasterFailoverDetachSlaveMasterHost", false).aliasOf("MasterFailoverDetachReplicaMasterHost");
        AREA.nonNegativeInteger("PostponeSlaveRecoveryOnLagMinutes", 0).aliasOf("PostponeReplicaRecoveryOnLagMinutes");
        AREA.text("BackendDBHost").from(Origin.HAM4DB).aliasOf("MySQLOrchestratorHost");
        AREA.port("BackendDBPort", 3306).from(Origin.HAM4DB).aliasOf("MySQLOrchestratorPort");
        AREA.text("BackendDatabase").from(Origin.HAM4DB).aliasOf("MySQLOrchestratorDatabase");
        AREA.text("BackendDBUser").from(Origin.HAM4DB).aliasOf("MySQLOrchestratorUser");
        AREA.secret("BackendDBPassword").from(Origin.HAM4DB).aliasOf("MySQLOrchestratorPassword");
        AREA.text("MySQLCredentialsConfigFile").from(Origin.HAM4DB).aliasOf("MySQLOrchestratorCredentialsConfigFile");
        AREA.text("MySQLSSLPrivateKeyFile").from(Origin.HAM4DB).aliasOf("MySQLOrchestratorSSLPrivateKeyFile");
        AREA.text("MySQLSSLCertFile").from(Origin.HAM4DB).aliasOf("MySQLOrchestratorSSLCertFile");
        AREA.text("MySQLSSLCAFile").from(Origin.HAM4DB).aliasOf("MySQLOrchestratorSSLCAFile");
        AREA.flag("MySQLSSLSkipVerify", false).from(Origin.HAM4DB).aliasOf("MySQLOrchestratorSSLSkipVerify");
        AREA.flag("MySQLUseMutualTLS", false).from(Origin.HAM4DB).aliasOf("MySQLOrchestratorUseMutualTLS");
        AREA.integer("MySQLReadTimeoutSeconds", 30).from(Origin.HAM4DB).aliasOf("MySQLOrchestratorReadTimeoutSeconds");
        AREA.flag("MySQLRejectReadOnly", false).from(Origin.HAM4DB).aliasOf("MySQLOrchestratorRejectReadOnly");
        AREA.integer("MaxPoolConnections", 128).from(Origin.HAM4DB).aliasOf("MySQLOrchestratorMaxPoolConnections");
        AREA.integer("ConnectTimeoutSeconds", 2).from(Origin.HAM4DB).aliasOf("MySQLConnectTimeoutSeconds");
        AREA.integer("ConnectionLifetimeSeconds", 0).from(Origin.HAM4DB).aliasOf("MySQLConnectionLifetimeSeconds");
        AREA.flag("SkipDatabaseUpdate", false).from(Origin.HAM4DB).aliasOf("SkipOrchestratorDatabaseUpdate");
        AREA.text("MysqlTopologyUser").from(Origin.HAM4DB).aliasOf("MySQLTopologyUser");
        AREA.secret("MysqlTopologyPassword").from(Origin.HAM4DB).aliasOf("MySQLTopologyPassword");
        AREA.pattern("EnvironmentPattern").from(Origin.HAM4DB).aliasOf("PhysicalEnvironmentPattern");
        AREA.text("DetectEnvironmentQuery").from(Origin.HAM4DB).aliasOf("DetectPhysicalEnvironmentQuery");
    }

    private AliasKeys() {}
}
