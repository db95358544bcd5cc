package io.quorate.adapters.mysql.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.dialect.Dialect;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.model.ServerVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ServerProfileTest {

    private static final ServerVersion MYSQL = ServerVersion.parse("8.4.6", "");

    private static Map<ProbeQuery, List<String>> statements(String version, String... variables) {
        ServerProfile profile =
                new ServerProfile(ServerVersion.parse(version, ""), Set.of(variables), true, Optional.empty());
        return profile.statements(Dialect.of(profile.version()));
    }

    @Test
    void queriesOnlyVariablesThatTheServerHas() {
        assertThat(Variables.valuesStatement(Set.of("server_id", "gtid_mode", "something_else")))
                .isEqualTo("SELECT @@global.server_id AS server_id, @@global.gtid_mode AS gtid_mode");
    }

    @Test
    void prefersTheNewNameOfARenamedVariable() {
        assertThat(Variables.valuesStatement(Set.of("log_replica_updates", "log_slave_updates")))
                .isEqualTo("SELECT @@global.log_replica_updates AS log_replica_updates");
        assertThat(Variables.valuesStatement(Set.of("log_slave_updates")))
                .isEqualTo("SELECT @@global.log_slave_updates AS log_slave_updates");
    }

    @Test
    void queriesSemiSyncAndGroupReplicationOnlyIfTheirPluginsAreLoaded() {
        assertThat(statements("8.4.6", "server_id")).doesNotContainKeys(ProbeQuery.SEMI_SYNC_STATUS, ProbeQuery.GROUP);
        assertThat(statements("8.4.6", "rpl_semi_sync_replica_enabled", "group_replication_group_name"))
                .containsKeys(ProbeQuery.SEMI_SYNC_STATUS, ProbeQuery.GROUP);
    }

    @Test
    void omitsMySqlOnlyQueriesOnMariaDb() {
        assertThat(statements("11.4.5-MariaDB", "server_id"))
                .doesNotContainKeys(ProbeQuery.CREDENTIALS, ProbeQuery.GROUP);
    }

    @Test
    void sendsOnlyBasicQueriesToABinlogServer() {
        assertThat(statements("2.4.1-maxscale", "server_id").keySet())
                .containsExactlyInAnyOrder(ProbeQuery.VARIABLES, ProbeQuery.CHANNELS, ProbeQuery.REPLICAS);
    }

    @Test
    void choosesSemiSyncVariablesByLoadedPluginNotByVersion() {
        assertThat(new ServerProfile(MYSQL, Set.of("rpl_semi_sync_master_enabled"), true, Optional.empty())
                        .semiSyncSourceVariable())
                .isEqualTo("rpl_semi_sync_master_enabled");
        assertThat(new ServerProfile(MYSQL, Set.of("rpl_semi_sync_source_enabled"), true, Optional.empty())
                        .semiSyncSourceVariable())
                .isEqualTo("rpl_semi_sync_source_enabled");
    }

    @Test
    void detectsThatThePerformanceSchemaIsOff() {
        List<Row> variablesWithSchemaOff = List.of(Row.of("Variable_name", "performance_schema", "Value", "OFF"));
        assertThat(ServerProfile.of(MYSQL, variablesWithSchemaOff).hasPerformanceSchema())
                .isFalse();
        assertThat(ServerProfile.of(MYSQL, variablesWithSchemaOff).variables()).containsExactly("performance_schema");
    }
}
