package io.quorate.config.keys;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.quorate.model.Secret;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CatalogueTest {

    /** Defaults that deliberately differ from orchestrator's; docs/reference/configuration.md gives the reasons. */
    private static final Map<String, Object> CHANGED_DEFAULTS = Map.of(
            "MasterFailoverLostInstancesDowntimeMinutes",
            525_600,
            "AuditToBackendDB",
            true,
            "ListenAddress",
            "127.0.0.1:3000",
            "UseSuperReadOnly",
            true,
            "VerifyReplicationFilters",
            true);

    private record InheritedKeyRow(String name, String type, String defaultJson, String origin) {}

    @Test
    void hasEveryInheritedKeyWithItsTypeAndDefault() throws IOException {
        List<InheritedKeyRow> rows = readInheritedKeys();
        assertThat(rows).hasSize(201);
        for (InheritedKeyRow row : rows) {
            Key<?> key = Catalogue.get(row.name());
            assertThat(key.origin().name().toLowerCase(Locale.ROOT))
                    .as(row.name())
                    .isEqualTo(row.origin());
            assertThat(typeOf(key))
                    .as("type of %s", row.name())
                    .isEqualTo(row.type().replace("uint", "integer"));
            if (row.type().equals("uint")) {
                assertThat(key.min()).as("minimum of %s", row.name()).isNotNegative();
            }
            Object expected = CHANGED_DEFAULTS.getOrDefault(row.name(), parseDefaultValue(row, key));
            assertThat(key.defaultValue()).as("default of %s", row.name()).isEqualTo(expected);
        }
    }

    @Test
    void hasTheKeysOfHam4db() {
        List<Key<?>> keys = Catalogue.keys().stream()
                .filter(key -> key.origin() == Origin.HAM4DB)
                .toList();
        assertThat(keys).hasSize(24);
        assertThat(keys).filteredOn(key -> key.aliasTarget().isPresent()).hasSize(21);
    }

    @Test
    void hasTheKeysOfProxySqlOrchestrator() {
        assertThat(Catalogue.keys())
                .filteredOn(key -> key.origin() == Origin.PROXYSQL)
                .extracting(Key::name)
                .containsExactlyInAnyOrder(
                        "ProxySQLAdminAddress",
                        "ProxySQLAdminPort",
                        "ProxySQLAdminUser",
                        "ProxySQLAdminPassword",
                        "ProxySQLAdminUseTLS",
                        "ProxySQLWriterHostgroup",
                        "ProxySQLReaderHostgroup",
                        "ProxySQLPreFailoverAction",
                        "PrometheusEnabled",
                        "ProviderType",
                        "PostgreSQLTopologyUser",
                        "PostgreSQLTopologyPassword",
                        "PostgreSQLSSLMode",
                        "FailRecoveryOnFailedPostFailoverProcesses");
    }

    @Test
    void hasQuoratesOwnKeys() {
        assertThat(Catalogue.keys())
                .filteredOn(key -> key.origin() == Origin.QUORATE && key.isImplemented())
                .extracting(key -> key.name() + "=" + key.defaultValue())
                .containsExactlyInAnyOrder(
                        "WriteProbeSeconds=0",
                        "ReplacePrimaryThatCannotWrite=false",
                        "ReplacePrimaryRefusingClientsSeconds=0",
                        "StuckReplicaSeconds=90",
                        "ReconnectStuckReplicas=false",
                        "FenceIsolatedPrimary=false",
                        "RecoverWritableReplicas=false",
                        "WriteProbeTimeoutSeconds=5",
                        "APIDialect=orchestrator",
                        "ReloadConfigDirectories=[]",
                        "PrometheusPerServer=false",
                        "JmxListenAddress=",
                        "JmxUser=",
                        "MaxPingsPerSecond=300",
                        "JmxPassword=",
                        "JmxReadOnly=false",
                        "WriteProbeTable=quorate.write_probe",
                        "ObserveOnly=false",
                        "ImportOnFirstStart=true",
                        "FailureConfirmationAttempts=1",
                        "FailureConfirmationSeconds=0",
                        "FailureConfirmationReplicas=1",
                        "PrimaryStallSeconds=8",
                        "ProbeTimeoutSeconds=0",
                        "PulseMilliseconds=100",
                        "PulseTimeoutMilliseconds=400",
                        "HookTimeoutSeconds=60",
                        "Proxies={}",
                        "ProxyCheckMilliseconds=1000",
                        "ProxyDrainMilliseconds=1000",
                        "ProxyTimeoutMilliseconds=2000",
                        "ProxyReplicaLagSeconds=10",
                        "AlertReceivers={}",
                        "AlertDelaySeconds=15",
                        "AlertResolveDelaySeconds=30",
                        "AlertSource=quorate",
                        "AlertWebURL=",
                        "GracefulTakeoverWindowMilliseconds=5000",
                        "MoveScheduledEvents=true",
                        "FailureAgreement=leader",
                        "FailureAgreementTimeoutSeconds=10",
                        "FailureAgreementCodes=[]",
                        "LogMode=auto",
                        "BackendAllowUnsafeDurability=false",
                        "BackendLeaseMillis=2500",
                        "StartWithNewStore=false",
                        "NodeId=",
                        "RaftElectionTimeoutMillis=1000",
                        "RaftHeartbeatMillis=0",
                        "DataCenter=",
                        "RaftSnapshotEntries=10000",
                        "RaftSnapshotBytes=8388608",
                        "StoreQuotaMegabytes=0",
                        "RaftKeepEntries=5000",
                        "RaftJoin=[]",
                        "RaftJoinTimeoutSeconds=0",
                        "RaftBackendGoneSeconds=30",
                        "RaftTLSEnabled=false",
                        "RaftTLSPrivateKeyFile=",
                        "RaftTLSCertFile=",
                        "RaftTLSCAFile=",
                        "ProbeAssignment=all",
                        "ProbeOwnersPrimary=2",
                        "ProbeOwnersReplica=1",
                        "ProbeDataCenterFallback={}",
                        "DataCenters={}",
                        "HTTPMutationsByGet=true",
                        "HTTPAllowedOrigins=[]",
                        "MySQLTopologyBindAddress=",
                        "ReplicationUser=",
                        "ReplicationPassword=",
                        "Users={}",
                        "UserRoles={}",
                        "GroupRoles={}",
                        "SessionSecret=",
                        "SessionExpiryMinutes=720",
                        "APITokenMaxDays=365",
                        "CertificateWarningDays=30",
                        "OIDCIssuer=",
                        "OIDCClientID=",
                        "OIDCClientSecret=",
                        "OIDCRedirectURL=",
                        "OIDCScopes=[openid, profile, email]",
                        "OIDCNameClaim=preferred_username",
                        "OIDCGroupsClaim=groups",
                        "OIDCCAFile=",
                        "OIDCTimeoutSeconds=5",
                        "ConsulCAFile=",
                        "ConsulSkipVerify=false",
                        "EtcdAddress=",
                        "EtcdUser=",
                        "EtcdPassword=",
                        "EtcdCAFile=",
                        "EtcdCertFile=",
                        "EtcdKeyFile=",
                        "AwaitFailedPrimaryHours=24",
                        "AutomaticRejoin=never",
                        "ErrantTransactionsDirectory=",
                        "AutomaticRebuildBandwidth=0",
                        "CopyProcesses=[]",
                        "RestartProcesses=[]",
                        "Durability=unmanaged",
                        "DurabilityAcknowledgements=1",
                        "DurabilityOnTooFewReplicas=block",
                        "DurabilityPreferRemote=true",
                        "DurabilityFailoversPerHour=3",
                        "DisconnectBlockingClients=false",
                        "RelaxSyncingDuringCatchUp=false",
                        "RepairReplication=false",
                        "RepairGraceSeconds=30",
                        "DrillSchedule=off",
                        "DrillTable=quorate.drill",
                        "FailMasterPromotionOnKnownLoss=true",
                        "PreventLastResortPromotion=false",
                        "AllowFilteredPromotion=false",
                        "FencingProcesses=[]",
                        "HookSets={}",
                        "CredentialSets={}");
    }

    @Test
    void obsoleteKeysHaveNoEffect() {
        assertThat(List.of(
                        "DatabaselessMode__experimental",
                        "BufferBinlogEvents",
                        "BinlogFileHistoryDays",
                        "MaintenanceOwner",
                        "ReadLongRunningQueries",
                        "DiscoveryPollSeconds",
                        "ActiveNodeExpireSeconds",
                        "AuditPageSize",
                        "SlaveStartPostWaitMilliseconds",
                        "MySQLTopologyMaxPoolConnections",
                        "MaintenancePurgeDays",
                        "MaintenanceExpireMinutes",
                        "HttpTimeoutSeconds",
                        "AgentAutoDiscover",
                        "PseudoGTIDCoordinatesHistoryHeuristicMinutes",
                        "PseudoGTIDPreferIndependentMultiMatch",
                        "MaxOutdatedKeysToShow",
                        "StatusSimpleHealth"))
                .allSatisfy(name -> assertThat(Catalogue.get(name).status()).isInstanceOf(Status.NoEffect.class));
    }

    @Test
    void everyKeyHasADescription() {
        assertThat(Catalogue.keys())
                .allSatisfy(key -> assertThat(key.description())
                        .as(key.name())
                        .hasSizeGreaterThan(5)
                        .endsWith("."));
    }

    @Test
    void everyPasswordAndTokenIsASecret() {
        assertThat(Catalogue.keys())
                .filteredOn(key -> key.name().matches(".*(Password|AclToken|Secret)$"))
                .hasSize(14)
                .allMatch(Key::isSecret);
    }

    @Test
    void durationKeysHaveTheUnitInTheirName() {
        assertThat(Catalogue.get("InstancePollSeconds").unit()).contains(ChronoUnit.SECONDS);
        assertThat(Catalogue.get("PulseMilliseconds").unit()).contains(ChronoUnit.MILLIS);
        assertThat(Catalogue.get("RaftElectionTimeoutMillis").unit()).contains(ChronoUnit.MILLIS);
        assertThat(Catalogue.get("AuditPurgeDays").unit()).contains(ChronoUnit.DAYS);
        assertThat(Catalogue.get("DeadInstancePollSecondsMax").unit()).contains(ChronoUnit.SECONDS);
        assertThat(Catalogue.get("DeadInstancePollSecondsMultiplyFactor").unit())
                .isEmpty();
        assertThat(Catalogue.get("DiscoverySeeds").unit()).isEmpty();
    }

    private static String typeOf(Key<?> key) {
        return switch (key.type()) {
            case FLAG -> "bool";
            case INTEGER -> "integer";
            case NUMBER -> "number";
            case TEXT, WORD, SECRET, PATTERN -> "string";
            case TEXTS, COMMANDS, PATTERNS, HOST_PATTERNS, CLUSTER_FILTERS -> "array";
            default -> "object";
        };
    }

    private static Object parseDefaultValue(InheritedKeyRow row, Key<?> key) throws IOException {
        JsonNode node = JsonMapper.builder().build().readTree(row.defaultJson());
        return switch (key.type()) {
            case FLAG -> node.booleanValue();
            case INTEGER -> node.intValue();
            case NUMBER -> node.doubleValue();
            case TEXT, WORD, PATTERN -> node.textValue();
            case SECRET -> Secret.of(node.textValue());
            case TEXTS, COMMANDS, PATTERNS, HOST_PATTERNS, CLUSTER_FILTERS ->
                Optional.of(node)
                        .filter(list -> !list.isEmpty())
                        .map(list -> List.of(list.get(0).textValue()))
                        .orElse(List.of());
            default -> Map.of();
        };
    }

    private static List<InheritedKeyRow> readInheritedKeys() throws IOException {
        try (InputStream table = CatalogueTest.class.getResourceAsStream("/io/quorate/config/old-defaults.tsv")) {
            String text = new String(Objects.requireNonNull(table).readAllBytes(), StandardCharsets.UTF_8);
            return text.lines()
                    .map(line -> line.split("\t", -1))
                    .map(cells -> new InheritedKeyRow(cells[0], cells[1], cells[2], cells[3]))
                    .toList();
        }
    }
}
