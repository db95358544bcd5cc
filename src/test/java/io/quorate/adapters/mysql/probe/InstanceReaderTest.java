package io.quorate.adapters.mysql.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.MySqlSettings.NameResolution.OwnNameSource;
import io.quorate.adapters.mysql.UserQuery;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.regex.UserPattern;
import io.quorate.model.GroupMembership;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.PromotionRule;
import io.quorate.model.ReplicationLag;
import io.quorate.model.SemiSync;
import io.quorate.model.ServerVersion;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class InstanceReaderTest {

    private static final InstanceKey KEY = new InstanceKey("db1.dc7", 3306);
    private static final ServerVersion MYSQL = ServerVersion.parse("8.0.31", "MySQL Community Server - GPL");
    private static final ServerVersion MARIADB = ServerVersion.parse("11.4.5-MariaDB", "");

    private final InstanceReader reader = new InstanceReader(MySqlSettings.Probing.DEFAULT, host -> host);

    private static ProbeRows probeRows(
            ServerVersion version, Map<ProbeQuery, List<Row>> rowsByQuery, Map<UserQuery, String> userQueryResults) {
        return new ProbeRows(
                version,
                rowsByQuery,
                userQueryResults,
                Duration.ofSeconds(9),
                false,
                Optional.empty(),
                Map.of(),
                Optional.empty(),
                Optional.empty());
    }

    private Instance read(ServerVersion version, Row variables) {
        return reader.read(KEY, probeRows(version, Map.of(ProbeQuery.VARIABLES, List.of(variables)), Map.of()));
    }

    @Test
    void emptyResultsLeaveAllFieldsUnknown() {
        Instance instance = reader.read(KEY, probeRows(MYSQL, Map.of(), Map.of()));
        assertThat(instance.isReplica()).isFalse();
        assertThat(instance.gtid().executed()).isEmpty();
        assertThat(instance.lag()).isEqualTo(ReplicationLag.UNKNOWN);
        assertThat(instance.semiSync()).isEqualTo(SemiSync.NONE);
        assertThat(instance.group()).isEmpty();
        assertThat(instance.promotionRule()).isEmpty();
    }

    @Test
    void aMissingVariableDoesNotAffectOtherFields() {
        Instance instance = read(
                MYSQL,
                Row.of(
                        "server_uuid",
                        "u1",
                        "gtid_mode",
                        "ON",
                        "gtid_executed",
                        "230ea8ea-81e3-11e4-972a-e25ec4bd140a:1-5"));
        assertThat(instance.serverUuid()).isEqualTo("u1");
        assertThat(instance.gtid().supportsOracleGtid()).isTrue();
        assertThat(instance.gtid().executed()).isPresent();
        assertThat(instance.gtid().purged()).isEmpty();
        assertThat(instance.binaryLog().rowImage()).isEmpty();
    }

    @Test
    void mergesTheGtidPositionWithTheBinlogStateOnMariaDb() {
        Instance replica = read(
                MARIADB,
                Row.of(
                        "gtid_current_pos",
                        "0-12-9",
                        "gtid_binlog_pos",
                        "0-12-9",
                        "gtid_binlog_state",
                        "0-11-7,0-12-9"));
        assertThat(replica.gtid().executed()).contains(GtidSet.parse("0-11-7,0-12-9"));
        Instance primary = read(MARIADB, Row.of("gtid_current_pos", "", "gtid_binlog_pos", "0-11-3"));
        assertThat(primary.gtid().executed()).contains(GtidSet.parse("0-11-3"));
        assertThat(primary.gtid().supportsOracleGtid()).isFalse();
    }

    @Test
    void parsesEveryValueOfTheReadOnlyVariable() {
        assertThat(read(MYSQL, Row.of("read_only", "1")).isReadOnly()).isTrue();
        assertThat(read(MYSQL, Row.of("read_only", "ON")).isReadOnly()).isTrue();
        assertThat(read(MYSQL, Row.of("read_only", "0")).isReadOnly()).isFalse();
        assertThat(read(MARIADB, Row.of("read_only", "NO_LOCK_NO_ADMIN")).isSuperReadOnly())
                .isTrue();
        assertThat(read(MARIADB, Row.of("read_only", "NO_LOCK")).isReadOnly()).isTrue();
        assertThat(read(MARIADB, Row.of("read_only", "OFF")).isReadOnly()).isFalse();
    }

    @Test
    void theReplicationStatusRecognizesTheReadOnlyValuesOfMariaDb12() {
        var noLock = reader.readStatus(Map.of(ProbeQuery.VARIABLES, List.of(Row.of("read_only", "NO_LOCK"))));
        var noAdmin = reader.readStatus(Map.of(ProbeQuery.VARIABLES, List.of(Row.of("read_only", "NO_LOCK_NO_ADMIN"))));

        assertThat(noLock.isReadOnly()).isTrue();
        assertThat(noLock.isSuperReadOnly()).isFalse();
        assertThat(noAdmin.isReadOnly()).isTrue();
        assertThat(noAdmin.isSuperReadOnly()).isTrue();
    }

    @Test
    void readsSemiSyncUnderOldAndNewVariableNames() {
        Row oldNames = Row.of(
                "rpl_semi_sync_master_enabled",
                "1",
                "rpl_semi_sync_master_timeout",
                "500",
                "rpl_semi_sync_master_wait_no_slave",
                "0",
                "rpl_semi_sync_slave_enabled",
                "0");
        List<Row> oldStatus = List.of(
                Row.of("Variable_name", "Rpl_semi_sync_master_status", "Value", "ON"),
                Row.of("Variable_name", "Rpl_semi_sync_master_wait_sessions", "Value", "4"),
                Row.of("Variable_name", "Rpl_semi_sync_master_clients", "Value", "2"));
        Row newNames = Row.of(
                "rpl_semi_sync_source_enabled",
                "1",
                "rpl_semi_sync_source_timeout",
                "500",
                "rpl_semi_sync_source_wait_for_replica_count",
                "1",
                "rpl_semi_sync_source_wait_no_replica",
                "0",
                "rpl_semi_sync_replica_enabled",
                "0");
        List<Row> newStatus = List.of(
                Row.of("Variable_name", "Rpl_semi_sync_source_status", "Value", "ON"),
                Row.of("Variable_name", "Rpl_semi_sync_source_wait_sessions", "Value", "4"),
                Row.of("Variable_name", "Rpl_semi_sync_source_clients", "Value", "2"));
        SemiSync expected =
                new SemiSync(true, true, true, Duration.ofMillis(500), 1, false, 2, 4, false, false, 3, false);
        assertThat(SemiSyncReader.read(oldNames, oldStatus, 3)).isEqualTo(expected);
        assertThat(SemiSyncReader.read(newNames, newStatus, 3)).isEqualTo(expected);
    }

    @Test
    void readsGroupReplicationMembership() {
        Row variables = Row.of(
                "server_uuid", "b", "group_replication_group_name", "g", "group_replication_single_primary_mode", "1");
        List<Row> members = List.of(
                member("a", "db1", "ONLINE", "PRIMARY"),
                member("b", "db2", "ONLINE", "SECONDARY"),
                member("c", "db3", "OFFLINE", ""));
        GroupMembership group =
                GroupReader.read(variables, members, host -> host).orElseThrow();
        assertThat(group.primary()).contains(new InstanceKey("db1", 3306));
        assertThat(group.members()).containsExactly(new InstanceKey("db1", 3306));
        assertThat(group.isSecondary()).isTrue();
        assertThat(group.groupName()).isEqualTo("g");
        assertThat(GroupReader.read(variables, List.of(member("b", "db2", "OFFLINE", "")), host -> host))
                .isEmpty();
    }

    private static Row member(String id, String host, String state, String role) {
        return Row.of(
                "MEMBER_ID",
                id,
                "MEMBER_HOST",
                host,
                "MEMBER_PORT",
                "3306",
                "MEMBER_STATE",
                state,
                "MEMBER_ROLE",
                role);
    }

    @Test
    void aListedDataCenterOverridesThePatternButNotTheQuery() {
        Map<String, String> listed = Map.of(KEY.host().toUpperCase(Locale.ROOT), "east", KEY.host() + ":1", "west");
        InstanceReader reader = new InstanceReader(
                new MySqlSettings.Probing(
                        Map.of(),
                        true,
                        Optional.of(UserPattern.compile("\\.(dc[0-9]+)$")),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        listed),
                host -> host);
        ProbeRows withoutQuery = probeRows(MYSQL, Map.of(), Map.of());
        ProbeRows withQuery = probeRows(MYSQL, Map.of(), Map.of(UserQuery.DATA_CENTER, "dc9"));

        assertThat(Stream.of(
                        reader.read(KEY, withoutQuery),
                        reader.read(new InstanceKey(KEY.host(), 1), withoutQuery),
                        reader.read(new InstanceKey("other.dc3", 1), withoutQuery),
                        reader.read(KEY, withQuery)))
                .extracting(server -> server.location().dataCenter())
                .containsExactly("east", "west", "dc3", "dc9");
    }

    @Test
    void theDataCenterQueryOverridesTheHostnamePattern() {
        MySqlSettings.Probing settingsWithPatterns = new MySqlSettings.Probing(
                Map.of(),
                true,
                Optional.of(UserPattern.compile("\\.(dc[0-9]+)$")),
                Optional.of(UserPattern.compile("no capturing group")),
                Optional.empty());
        InstanceReader readerWithPatterns = new InstanceReader(settingsWithPatterns, host -> host);
        assertThat(readerWithPatterns
                        .read(KEY, probeRows(MYSQL, Map.of(), Map.of()))
                        .location()
                        .dataCenter())
                .isEqualTo("dc7");
        Instance instanceWithQueryResult =
                readerWithPatterns.read(KEY, probeRows(MYSQL, Map.of(), Map.of(UserQuery.DATA_CENTER, "dc9")));
        assertThat(instanceWithQueryResult.location().dataCenter()).isEqualTo("dc9");
        assertThat(instanceWithQueryResult.location().region()).isEmpty();
    }

    @Test
    void theLagQueryOverridesSecondsBehindSource() {
        Map<ProbeQuery, List<Row>> rowsByQuery =
                Map.of(ProbeQuery.CHANNELS, List.of(Row.of("Seconds_Behind_Source", "2")));
        assertThat(reader.read(KEY, probeRows(MYSQL, rowsByQuery, Map.of())).lag())
                .isEqualTo(ReplicationLag.ofSeconds(2));
        assertThat(reader.read(KEY, probeRows(MYSQL, rowsByQuery, Map.of(UserQuery.LAG, "7.9")))
                        .lag())
                .isEqualTo(ReplicationLag.ofSeconds(7));
    }

    @Test
    void aQueryCanSetThePreferRuleButNotTheMustRule() {
        assertThat(reader.read(KEY, probeRows(MYSQL, Map.of(), Map.of(UserQuery.PROMOTION_RULE, "Prefer")))
                        .promotionRule())
                .contains(PromotionRule.PREFER);
        assertThat(reader.read(KEY, probeRows(MYSQL, Map.of(), Map.of(UserQuery.PROMOTION_RULE, "must")))
                        .promotionRule())
                .isEmpty();
    }

    @Test
    void resolvesTheServerKeyByTheConfiguredMethod() throws ServerException {
        ProbeRows probeRows = probeRows(
                MYSQL, Map.of(ProbeQuery.VARIABLES, List.of(Row.of("hostname", "db1", "report_host", ""))), Map.of());
        assertThat(ServerKeyResolver.of(KEY, OwnNameSource.AS_CONNECTED, probeRows))
                .isEqualTo(KEY);
        assertThat(ServerKeyResolver.of(KEY, OwnNameSource.HOSTNAME, probeRows))
                .isEqualTo(new InstanceKey("db1", 3306));
        assertThatThrownBy(() -> ServerKeyResolver.of(KEY, OwnNameSource.REPORT_HOST, probeRows))
                .isInstanceOf(ServerException.class)
                .hasMessageContaining("report_host");
    }
}
