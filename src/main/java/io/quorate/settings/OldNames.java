package io.quorate.settings;

/** Names that mean another key: those retired in orchestrator, and those of ham4db. */
final class OldNames {

    static final Area AREA = new Area("Aliases");

    static {
        AREA.text("SlaveLagQuery").oldNameOf("ReplicationLagQuery");
        AREA.integer("RecoveryPeriodBlockMinutes", 60)
                .oldNameOf("RecoveryPeriodBlockSeconds", "Applies when that key is absent or 0.");
        AREA.flag("DetachLostSlavesAfterMasterFailover", true).oldNameOf("DetachLostReplicasAfterMasterFailover");
        AREA.flag("MasterFailoverDetachSlaveMasterHost", false).oldNameOf("MasterFailoverDetachReplicaMasterHost");
        AREA.count("PostponeSlaveRecoveryOnLagMinutes", 0).oldNameOf("PostponeReplicaRecoveryOnLagMinutes");
        AREA.text("BackendDBHost").from(Origin.HAM4DB).oldNameOf("MySQLOrchestratorHost");
        AREA.port("BackendDBPort", 3306).from(Origin.HAM4DB).oldNameOf("MySQLOrchestratorPort");
        AREA.text("BackendDatabase").from(Origin.HAM4DB).oldNameOf("MySQLOrchestratorDatabase");
        AREA.text("BackendDBUser").from(Origin.HAM4DB).oldNameOf("MySQLOrchestratorUser");
        AREA.secret("BackendDBPassword").from(Origin.HAM4DB).oldNameOf("MySQLOrchestratorPassword");
        AREA.text("MySQLCredentialsConfigFile").from(Origin.HAM4DB).oldNameOf("MySQLOrchestratorCredentialsConfigFile");
        AREA.text("MySQLSSLPrivateKeyFile").from(Origin.HAM4DB).oldNameOf("MySQLOrchestratorSSLPrivateKeyFile");
        AREA.text("MySQLSSLCertFile").from(Origin.HAM4DB).oldNameOf("MySQLOrchestratorSSLCertFile");
        AREA.text("MySQLSSLCAFile").from(Origin.HAM4DB).oldNameOf("MySQLOrchestratorSSLCAFile");
        AREA.flag("MySQLSSLSkipVerify", false).from(Origin.HAM4DB).oldNameOf("MySQLOrchestratorSSLSkipVerify");
        AREA.flag("MySQLUseMutualTLS", false).from(Origin.HAM4DB).oldNameOf("MySQLOrchestratorUseMutualTLS");
        AREA.integer("MySQLReadTimeoutSeconds", 30)
                .from(Origin.HAM4DB)
                .oldNameOf("MySQLOrchestratorReadTimeoutSeconds");
        AREA.flag("MySQLRejectReadOnly", false).from(Origin.HAM4DB).oldNameOf("MySQLOrchestratorRejectReadOnly");
        AREA.integer("MaxPoolConnections", 128).from(Origin.HAM4DB).oldNameOf("MySQLOrchestratorMaxPoolConnections");
        AREA.integer("ConnectTimeoutSeconds", 2).from(Origin.HAM4DB).oldNameOf("MySQLConnectTimeoutSeconds");
        AREA.integer("ConnectionLifetimeSeconds", 0).from(Origin.HAM4DB).oldNameOf("MySQLConnectionLifetimeSeconds");
        AREA.flag("SkipDatabaseUpdate", false).from(Origin.HAM4DB).oldNameOf("SkipOrchestratorDatabaseUpdate");
        AREA.text("MysqlTopologyUser").from(Origin.HAM4DB).oldNameOf("MySQLTopologyUser");
        AREA.secret("MysqlTopologyPassword").from(Origin.HAM4DB).oldNameOf("MySQLTopologyPassword");
        AREA.pattern("EnvironmentPattern").from(Origin.HAM4DB).oldNameOf("PhysicalEnvironmentPattern");
        AREA.text("DetectEnvironmentQuery").from(Origin.HAM4DB).oldNameOf("DetectPhysicalEnvironmentQuery");
    }

    private OldNames() {}
}
