package io.quorate.control.act.operations.executor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.plan.BinlogStep;
import io.quorate.control.act.operations.plan.ChannelStep;
import io.quorate.control.act.operations.plan.ClientStep;
import io.quorate.control.act.operations.plan.CloneStep;
import io.quorate.control.act.operations.plan.Correlate;
import io.quorate.control.act.operations.plan.PasswordStep;
import io.quorate.control.act.operations.plan.Position;
import io.quorate.control.act.operations.plan.ReturnToSource;
import io.quorate.control.act.operations.plan.RewindStep;
import io.quorate.control.act.operations.plan.SettingStep;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.ChannelSetup;
import io.quorate.model.CommitSyncing;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ScheduledEvents;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.Topologies;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.model.rewind.RewindTarget;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class DryRunTest {

    private static final InstanceKey SERVER = new InstanceKey("db1", 3306);

    private static final InstanceKey SOURCE = new InstanceKey("db0", 3306);

    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final String UUID = "00000000-0000-0000-0000-000000000007";
    private static final GtidSet ERRANT = GtidSet.parse(UUID + ":1");

    /** These steps change a server with hooks or on another server, only record something, depend on its sessions, or only roll back. */
    private static final Set<Class<?>> WITHOUT_STATEMENTS = Set.of(
            CloneStep.RunCopyHooks.class,
            CloneStep.PrepareCloneDonor.class,
            PasswordStep.Begin.class,
            PasswordStep.End.class,
            ChannelStep.CompareWithSource.class,
            ClientStep.EndSemiSyncWait.class,
            ClientStep.DisconnectReplica.class,
            Step.AwaitExecuted.class,
            Step.AwaitRelayLogsApplied.class,
            Step.AwaitReplicating.class,
            Step.AwaitSourceCatchUp.class,
            Correlate.class,
            ReturnToSource.class);

    record Case(String server, Step step, String statements) {}

    private static List<String> dryRun(String version, Step step) {
        return dryRunOn("version=" + version, step);
    }

    private static List<String> dryRunOn(String keywords, Step step) {
        Instance server = Topologies.parse("db0 primary\n+ db1 " + keywords)
                .member(SERVER)
                .flatMap(Member::instance)
                .orElseThrow();
        return new DryRun(server, source -> source).statementsOf(step);
    }

    private static List<Case> cases() {
        String mysql = "version=8.4.0 gtid=" + UUID + ":1-5";
        String mariaDb = "mariadb gtid=0-1-5";
        Position end = new Position.EndOfLog(SOURCE);
        List<ScheduledEvents.Name> events = List.of(new ScheduledEvents.Name("shop", "purge"));
        return List.of(
                new Case(
                        mysql,
                        new Step.StopReplication(SERVER, "", Step.Threads.IO),
                        "STOP REPLICA IO_THREAD FOR CHANNEL ''"),
                new Case(mysql, Step.StartReplication.withShortNetTimeout(SERVER, ""), """
                        SET GLOBAL slave_net_timeout = 14
                        START REPLICA FOR CHANNEL ''
                        SET GLOBAL slave_net_timeout = CAST(IF(@@global.slave_net_timeout = 14, <original value>, @@global.slave_net_timeout) AS UNSIGNED)
                        """),
                new Case(mysql, new Step.ReadPositions(SERVER), "SHOW REPLICA STATUS"),
                new Case(mysql, new Step.ReadLogEnd(SERVER), "SHOW BINARY LOG STATUS"),
                new Case(
                        mysql,
                        new Step.RunUntil(SERVER, "", end, SECOND),
                        "START REPLICA UNTIL SOURCE_LOG_FILE = '<file: the end of db0:3306s binary log>', SOURCE_LOG_POS = <position> FOR CHANNEL ''"),
                new Case(
                        mysql,
                        new Step.RunUntil(
                                SERVER, "", new Position.Fixed(BinlogCoordinates.binary("3306.000001", 4)), SECOND),
                        "START REPLICA UNTIL SOURCE_LOG_FILE = '3306.000001', SOURCE_LOG_POS = 4 FOR CHANNEL ''"),
                new Case(
                        mysql,
                        Step.ChangeSource.at(SERVER, "", SOURCE, end),
                        "CHANGE REPLICATION SOURCE TO SOURCE_HOST = 'db0', SOURCE_PORT = 3306, SOURCE_AUTO_POSITION = 0, SOURCE_LOG_FILE = '<file: the end of db0:3306s binary log>', SOURCE_LOG_POS = <position> FOR CHANNEL ''"),
                new Case(mysql, new Step.CopyAccount(SERVER, "new", SOURCE, ""), """
                        CHANGE REPLICATION SOURCE TO SOURCE_HOST = '_', SOURCE_SSL = '<SSL and other connection options copied from db0:3306>' FOR CHANNEL 'new'
                        CHANGE REPLICATION SOURCE TO SOURCE_USER = '<account of db0:3306>', SOURCE_PASSWORD = '<hidden>' FOR CHANNEL 'new'
                        """),
                new Case(
                        mysql,
                        new Step.DetachSource(SERVER, "", SOURCE),
                        "CHANGE REPLICATION SOURCE TO SOURCE_HOST = '//db0', SOURCE_PORT = 3306 FOR CHANNEL ''"),
                new Case(
                        "version=8.4.0 no-gtid",
                        new Step.DetachSource(SERVER, "", SOURCE),
                        "CHANGE REPLICATION SOURCE TO SOURCE_HOST = '//db0', SOURCE_PORT = 3306, SOURCE_AUTO_POSITION = 0, SOURCE_LOG_FILE = '<file: the executed position of db1:3306>', SOURCE_LOG_POS = <position> FOR CHANNEL ''"),
                new Case(mysql, new Step.ResetReplication(SERVER, ""), "RESET REPLICA ALL FOR CHANNEL ''"),
                new Case(mysql, new Step.SetReadOnly(SERVER, false, false, SECOND), """
                        SET GLOBAL super_read_only = 0
                        SET GLOBAL read_only = 0
                        """),
                new Case(mariaDb, new Step.SetReadOnly(SERVER, false, false, SECOND), """
                        SET GLOBAL gtid_slave_pos = '<applied GTID position; sent only if the binary log position is lower>'
                        SET GLOBAL read_only = 0
                        """),
                new Case(mariaDb, new Step.SetReadOnly(SERVER, true, true, SECOND, true), """
                        SET SESSION lock_wait_timeout = 1
                        SET GLOBAL read_only = 1
                        SET SESSION lock_wait_timeout = DEFAULT
                        """),
                new Case(
                        mysql,
                        new Step.SetSemiSync(SERVER, Step.SetSemiSync.Side.REPLICA, false),
                        "SET GLOBAL rpl_semi_sync_replica_enabled = 0"),
                new Case(mysql, new BinlogStep.FlushBinaryLogs(SERVER, 2), """
                        FLUSH BINARY LOGS
                        FLUSH BINARY LOGS
                        """),
                new Case(
                        mysql,
                        new BinlogStep.PurgeBinaryLogs(SERVER, "bin.000007", OptionalInt.of(0)),
                        "PURGE BINARY LOGS TO 'bin.000007'"),
                new Case(
                        mysql,
                        new BinlogStep.InjectEmpty(
                                SERVER,
                                OracleGtidSet.parse(UUID + ":1")
                                        .toGtidList(1)
                                        .orElseThrow()
                                        .getFirst()),
                        """
                        SET SESSION GTID_NEXT = '00000000-0000-0000-0000-000000000007:1'
                        BEGIN
                        COMMIT
                        SET SESSION GTID_NEXT = 'AUTOMATIC'
                        """),
                new Case(
                        mariaDb,
                        new BinlogStep.AdvanceSequence(SERVER, 3),
                        "SET STATEMENT gtid_domain_id = 3 FOR FLUSH QUERY CACHE"),
                new Case(mysql, new BinlogStep.RemoveErrantGtids(SERVER, ERRANT), """
                        RESET BINARY LOGS AND GTIDS
                        SET GLOBAL gtid_purged = '<gtid_executed without 00000000-0000-0000-0000-000000000007:1>'
                        """),
                new Case(
                        mysql,
                        new BinlogStep.SetPurged(SERVER, ERRANT),
                        "SET GLOBAL gtid_purged = '00000000-0000-0000-0000-000000000007:1'"),
                new Case(
                        mariaDb,
                        new BinlogStep.SetSlavePosFromBinlog(SERVER),
                        "SET GLOBAL gtid_slave_pos = '<per domain, the later of gtid_slave_pos and gtid_binlog_pos>'"),
                new Case(
                        mariaDb,
                        new BinlogStep.SetSlavePosFromCoordinates(SERVER, "", SOURCE),
                        "SET GLOBAL gtid_slave_pos = '<BINLOG_GTID_POS of its applied coordinates on its source>'"),
                new Case(
                        mysql,
                        new ChannelStep.SetDelay(SERVER, "", SECOND),
                        "CHANGE REPLICATION SOURCE TO SOURCE_DELAY = 1 FOR CHANNEL ''"),
                new Case(mysql + " sql-error", new ChannelStep.SkipTransaction(SERVER, "", 1062, true), """
                        SET SESSION GTID_NEXT = '<GTID of the failing transaction>'
                        BEGIN
                        COMMIT
                        SET SESSION GTID_NEXT = 'AUTOMATIC'
                        """),
                new Case(
                        mariaDb + " sql-error",
                        new ChannelStep.SkipTransaction(SERVER, "", 1062, false),
                        "SET GLOBAL sql_slave_skip_counter = 1"),
                new Case(mysql, new ChannelStep.RenewAccount(SERVER, "", true), """
                        CHANGE REPLICATION SOURCE TO SOURCE_SSL = 0 FOR CHANNEL ''
                        CHANGE REPLICATION SOURCE TO SOURCE_USER = '<account of db1:3306>', SOURCE_PASSWORD = '<hidden>' FOR CHANNEL ''
                        """),
                new Case(
                        mysql,
                        new ChannelStep.ReplaceChannels(
                                SERVER,
                                List.of("donor"),
                                Optional.of(new ChannelSetup(
                                        "", new TreeMap<>(Map.of("DELAY", "5")), new TreeMap<>(), List.of()))),
                        """
                        STOP REPLICA FOR CHANNEL 'donor'
                        RESET REPLICA ALL FOR CHANNEL 'donor'
                        CHANGE REPLICATION SOURCE TO SOURCE_HOST = '_', SOURCE_DELAY = 5 FOR CHANNEL ''
                        """),
                new Case(
                        mariaDb,
                        new ChannelStep.StartUntilGtids(SERVER, "", GtidSet.parse("0-1-4"), GtidSet.parse("0-1-9")),
                        "START SLAVE '' UNTIL MASTER_GTID_POS = '0-1-9'"),
                new Case(mysql, new ClientStep.KillQuery(SERVER, 7), "KILL QUERY 7"),
                new Case(mysql, new ClientStep.DisconnectClients(SERVER), "KILL <each client connection>"),
                new Case(mysql, new ClientStep.ReleaseCommits(SERVER), """
                        SET SESSION lock_wait_timeout = 3
                        FLUSH TABLES `_quorate_`.`none`
                        """),
                new Case(mariaDb, new PasswordStep.Store(SERVER, "", true), """
                        STOP SLAVE '' SQL_THREAD
                        CHANGE MASTER '' TO MASTER_USER = '<ReplicationUser>', MASTER_PASSWORD = '<hidden>'
                        START SLAVE '' SQL_THREAD
                        """),
                new Case(mysql, new RewindStep.UndoErrant(SERVER), """
                        BINLOG '<the earlier rows>'
                        SET SESSION lock_wait_timeout = 5
                        FLUSH NO_WRITE_TO_BINLOG TABLES WITH READ LOCK
                        RESET BINARY LOGS AND GTIDS TO <the next file number>
                        SET GLOBAL gtid_purged = '<its GTIDs without the errant ones>'
                        FLUSH NO_WRITE_TO_BINLOG ENGINE LOGS
                        """),
                new Case(mariaDb, new RewindStep.UndoErrant(SERVER), """
                        BINLOG '<the earlier rows>'
                        SET SESSION lock_wait_timeout = 5
                        FLUSH NO_WRITE_TO_BINLOG TABLES WITH READ LOCK
                        RESET MASTER TO <the next file number>
                        SET GLOBAL gtid_slave_pos = '<its GTIDs without the errant ones>'
                        FLUSH NO_WRITE_TO_BINLOG ENGINE LOGS
                        SET GLOBAL gtid_binlog_state = '<its GTIDs without the errant ones>'
                        FLUSH NO_WRITE_TO_BINLOG ENGINE LOGS
                        """),
                new Case(mysql, new RewindStep.RestoreGtids(SERVER, new RewindTarget(ERRANT, 8)), """
                        SET GLOBAL gtid_purged = '00000000-0000-0000-0000-000000000007:1'
                        FLUSH NO_WRITE_TO_BINLOG ENGINE LOGS
                        """),
                new Case(mysql, new SettingStep.PrepareSemiSync(SERVER, true), """
                        SET SESSION lock_wait_timeout = 1
                        INSTALL PLUGIN rpl_semi_sync_source SONAME 'semisync_source.so'
                        INSTALL PLUGIN rpl_semi_sync_replica SONAME 'semisync_replica.so'
                        SET SESSION lock_wait_timeout = DEFAULT
                        """),
                new Case(
                        mariaDb,
                        new SettingStep.ConfigureSemiSync(SERVER, new SemiSyncSettings(SECOND, 1, true, true)),
                        """
                        SET GLOBAL rpl_semi_sync_master_timeout = 1000
                        SET GLOBAL rpl_semi_sync_master_wait_no_slave = 1
                        SET GLOBAL rpl_semi_sync_master_wait_point = AFTER_SYNC
                        """),
                new Case(mysql, new SettingStep.SetEventsEnabled(SERVER, events, true), """
                        SET @client = @@character_set_client, @collation = @@collation_connection, @mode = @@sql_mode, @wait = @@lock_wait_timeout, sql_log_bin = 0, lock_wait_timeout = 3
                        SET sql_mode = '<unchanged>', collation_connection = '<unchanged>', character_set_client = '<unchanged>'
                        ALTER DEFINER = `<unchanged>` EVENT `shop`.`purge` ENABLE
                        SET character_set_client = @client, collation_connection = @collation, sql_log_bin = 1, lock_wait_timeout = @wait, sql_mode = @mode
                        SET GLOBAL event_scheduler = ON
                        """),
                new Case(mysql, new SettingStep.RestoreSuperReadOnly(SERVER), """
                        SET SESSION lock_wait_timeout = 1
                        SET GLOBAL super_read_only = 1
                        SET SESSION lock_wait_timeout = DEFAULT
                        """),
                new Case(mysql, new SettingStep.Restart(SERVER, 1_700_000_000), "RESTART"),
                new Case(mysql, new SettingStep.SetOfflineMode(SERVER, true), "SET GLOBAL offline_mode = 1"),
                new Case(mysql, new SettingStep.SetSyncing(SERVER, new CommitSyncing(1, 1)), """
                        SET GLOBAL sync_binlog = 1, GLOBAL innodb_flush_log_at_trx_commit = 1
                        FLUSH NO_WRITE_TO_BINLOG ENGINE LOGS
                        FLUSH NO_WRITE_TO_BINLOG BINARY LOGS
                        """),
                new Case(mysql + " super-read-only", new CloneStep.CloneInstance(SERVER, SOURCE), """
                        SET GLOBAL super_read_only = 0
                        INSTALL PLUGIN clone SONAME 'mysql_clone.so'
                        SET GLOBAL super_read_only = 1
                        SET GLOBAL super_read_only = 0
                        SET GLOBAL clone_valid_donor_list = 'db0:3306'
                        CLONE INSTANCE FROM '<topology account>'@'db0':3306 IDENTIFIED BY '<hidden>'
                        SET SESSION lock_wait_timeout = 5
                        SET GLOBAL super_read_only = 1
                        SET SESSION lock_wait_timeout = DEFAULT
                        """));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void showsTheStatementsOfAStep(Case example) {
        assertThat(dryRunOn(example.server(), example.step()))
                .isEqualTo(example.statements().lines().toList());
    }

    /** A step that stops at one of its own checks would show nothing, and report no error. */
    @Test
    void everyKindOfStepHasACase() {
        assertThat(kindsOf(Step.class).filter(kind -> !WITHOUT_STATEMENTS.contains(kind)))
                .isSubsetOf(cases().stream()
                        .<Class<?>>map(example -> example.step().getClass())
                        .toList());
    }

    private static Stream<Class<?>> kindsOf(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(DryRunTest::kindsOf)
                : Stream.of(type);
    }

    @ParameterizedTest
    @CsvSource({"5.7.22, master", "8.0.25, master", "8.0.26, source", "11.4.5-MariaDB, master"})
    void usesTheSemiSyncVariableNamesOfTheServerVersion(String version, String sourceKeyword) {
        assertThat(dryRun(version, new Step.SetSemiSync(SERVER, Step.SetSemiSync.Side.SOURCE, true)))
                .containsExactly("SET GLOBAL rpl_semi_sync_" + sourceKeyword + "_enabled = 1");
    }

    @ParameterizedTest
    @CsvSource({"8.0.31, SLAVE", "8.4.0, REPLICA", "11.4.5-MariaDB, SLAVE"})
    void disablesEventsWithTheSyntaxOfTheServerVersion(String version, String keyword) {
        Step disableEvents =
                new SettingStep.SetEventsEnabled(SERVER, List.of(new ScheduledEvents.Name("shop", "purge")), false);
        assertThat(dryRun(version, disableEvents)).anyMatch(sql -> sql.endsWith("DISABLE ON " + keyword));
    }

    @ParameterizedTest
    @CsvSource({"5.6.40, read_only", "8.0.31, super_read_only", "11.4.5-MariaDB, read_only"})
    void readOnlyIsSetUnderALockTimeout(String version, String variable) {
        assertThat(dryRun(version, new Step.SetReadOnly(SERVER, true, true, Duration.ofSeconds(3))))
                .containsExactly(
                        "SET SESSION lock_wait_timeout = 3",
                        "SET GLOBAL " + variable + " = 1",
                        "SET SESSION lock_wait_timeout = DEFAULT");
    }
}
