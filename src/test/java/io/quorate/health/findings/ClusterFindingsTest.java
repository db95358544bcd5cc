package io.quorate.health.findings;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.model.ClusterDowntime;
import io.quorate.model.Instance;
import io.quorate.model.LastKnownServer;
import io.quorate.model.Member;
import io.quorate.model.RecoveryKind;
import io.quorate.model.ServerStatus;
import io.quorate.model.Thresholds;
import io.quorate.model.Topologies;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingAction;
import io.quorate.model.findings.FindingAction.Failover;
import io.quorate.model.findings.FindingAction.Kind;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.model.findings.FindingsReport;
import io.quorate.service.api.v2.PendingFailoverDocument;
import io.quorate.service.api.v2.PendingFailoverDocument.FailoverObstacle;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterFindingsTest {

    private final TestFleet fleet = new TestFleet();

    private FindingsReport report() {
        return fleet.ports.findings().report();
    }

    private List<Finding> findings() {
        assertThat(report().clusters()).hasSize(1);
        return report().clusters().get(0).findings();
    }

    private List<String> codes() {
        return findings().stream().map(Finding::code).toList();
    }

    private Finding finding(String code) {
        assertThat(codes()).containsOnlyOnce(code);
        return findings().get(codes().indexOf(code));
    }

    private List<FailoverObstacle> pendingFailovers() {
        return PendingFailoverDocument.listOf(report()).stream()
                .map(PendingFailoverDocument::blockedBy)
                .toList();
    }

    @Test
    void aTakeoverExplainsAReadOnlyPrimaryOnlyForAMoment() {
        new PastRecoveries(fleet.log).addRunning(RecoveryKind.TAKEOVER, "db1");
        fleet.observe("db1 read-only\n+ db2\n+ db3");
        assertThat(codes()).containsExactly("recovery_running");

        fleet.advance(Duration.ofSeconds(11));

        assertThat(codes()).containsExactly("primary_read_only", "recovery_running");
    }

    @Test
    void aChangedServerSettingIsJudgedAtOnce() {
        fleet.observe("db1\n+ db2");
        assertThat(codes()).doesNotContain("failover_not_ready");

        fleet.observe("db1\n+ db2 no-binlog");
        assertThat(codes()).contains("failover_not_ready");
    }

    @Test
    void aReadOnlySuccessorWithoutReplicasIsAnOutage() {
        fleet.failOver();
        fleet.observe("db2 read-only gtid=1-905");

        assertThat(report().all()).map(Finding::code).contains("primary_read_only");
    }

    @Test
    void aReadOnlySuccessorWithoutReplicasStaysAnOutageAfterTheBlockPeriod() {
        PastRecoveries recoveries = new PastRecoveries(fleet.log);
        recoveries.complete(recoveries.addRunning(RecoveryKind.TAKEOVER, "db8"), "db9");
        fleet.acknowledgeAll();
        fleet.observe("db9 read-only");

        assertThat(report().all()).map(Finding::code).contains("primary_read_only");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            db1; + db2; + db3                                       | OK       |
            db1 set=offline_mode:ON; + db2; + db3                   | CRITICAL | primary_cannot_write
            db1 set=innodb_read_only:1; + db2; + db3                | CRITICAL | primary_cannot_write
            db1 stall-DISK_FULL; + db2; + db3                       | CRITICAL | primary_cannot_write
            db1 stall-INSERTS_FAIL; + db2; + db3                    | WARNING  | writes_impaired
            db1 row-lock-wait; + db2; + db3                         | WARNING  | writes_impaired
            db1 table-lock-wait; + db2; + db3                       | CRITICAL | primary_cannot_write
            db1 stall-STORAGE; + db2; + db3                         | OK       |
            db1; + db2; + db3 timeout                               | WARNING  | server_unreachable
            db1; + db2; + db3 stopped                               | WARNING  | replication_stopped
            db1; + db2; + db3 sql-error                             | WARNING  | replication_stopped
            db1; + db2; + db3 lag=60s                               | WARNING  | replication_lag
            db1; + db2; + db3 lag=3600s delay=3600s                 | OK       |
            db1; + db2; + db3 writable                              | WARNING  | replica_writable
            db1; + db2; + db3 errant=1-2                            | WARNING  | errant_transactions
            db1; + db2; + db3 never-probed                          | WARNING  | stale_data
            db1; + db2; + db3 format=MIXED                          | INFO     | structure_warning
            db1; + db2 no-binlog                                    | WARNING  | failover_not_ready
            db1                                                     | WARNING  | failover_not_ready
            db1 read-only; + db2; + db3                             | CRITICAL | primary_read_only
            db1 timeout; + db2; + db3                               | CRITICAL | primary_unreachable
            db1 access-denied; + db2; + db3                         | CRITICAL | primary_unreachable
            db1 refused                                             | CRITICAL | primary_unreachable
            db1 refused; + db2 io-error; + db3 io-error             | CRITICAL | failover_running
            db1 refused; + db2 io-error no-binlog                   | CRITICAL | failover_blocked
            db1; + db2 stopped; + db3 stopped                       | CRITICAL | replicas_not_replicating replication_stopped replication_stopped
            db1; + db2; + db3 refused;   + db4 io-error;   + db5 io-error | CRITICAL | source_unreachable
            """)
    void reportsTheProblemsOfATopology(String topology, FindingSeverity severity, @Nullable String codes) {
        fleet.observe(topology.replace("; ", "\n"));

        assertThat(String.join(" ", codes())).isEqualTo(codes == null ? "" : codes);
        assertThat(report().severity()).isEqualTo(severity);
        assertThat(findings()).allSatisfy(finding -> {
            assertThat(finding.message()).endsWith(".").doesNotContain("Master", "\n");
            assertThat(finding.action().description()).endsWith(".");
        });
    }

    @Test
    void oneOutageKeepsItsIdAndStartFromTheFirstFailedProbeToTheFailover() {
        Instant outageStart = fleet.now().minusSeconds(2);
        fleet.observe("db1 timeout failing=2s\n+ db2\n+ db3");
        Finding unreachable = finding("primary_unreachable");
        fleet.advance(Duration.ofSeconds(23));
        fleet.apply(new RecoveryChange.SetRecoveriesDisabled(true));
        fleet.observe(TestFleet.DEAD_PRIMARY);
        Finding blocked = finding("failover_blocked");
        fleet.log.setLeadership(new Leadership(false, 2, Optional.of("node2")));
        new PastRecoveries(fleet.log).addRunning(RecoveryKind.PRIMARY, "db1");

        assertThat(List.of(unreachable, blocked, finding("failover_running"))).allSatisfy(finding -> {
            assertThat(finding.id()).isEqualTo(unreachable.id());
            assertThat(finding.since()).isEqualTo(outageStart);
        });
    }

    @Test
    void anotherNodeGivesAFindingTheSameIdAndStart() {
        fleet.failOver();
        List<Finding> onFirstNode = findings();
        fleet.advance(Duration.ofSeconds(10));

        assertThat(new LiveFindings(fleet.ports, () -> fleet.settings).report().all())
                .isEqualTo(onFirstNode);
    }

    @Test
    void aStoppedApplierIsReportedWithTheSummaryOfItsError() {
        fleet.observe("db1\n+ db2\n+ db3 sql-error=1032");

        assertThat(finding("replication_stopped").message()).contains("the applier stopped with error 1032");
    }

    @Test
    void aProblemWithoutARecordedStartBeginsWhenItIsFirstSeen() {
        String stopped = "db1\n+ db2\n+ db3 stopped";
        fleet.observe(stopped);
        Instant firstSeen = finding("replication_stopped").since();
        fleet.advance(Duration.ofSeconds(10));
        assertThat(finding("replication_stopped").since()).isEqualTo(firstSeen);

        fleet.observe(TestFleet.HEALTHY);
        assertThat(findings()).isEmpty();
        fleet.observe(stopped);
        assertThat(finding("replication_stopped").since()).isEqualTo(fleet.now());
    }

    @Test
    void aSuccessorThatIsStillAReplicaOfTheFencedPrimaryIsAnOutage() {
        fleet.returnFormerPrimary(fleet.failOver(), "read-only gtid=1-905");
        fleet.acknowledgeAll();
        fleet.advance(Duration.ofSeconds(1));
        assertThat(codes()).containsExactly("server_left_behind");

        fleet.observe("db1 read-only gtid=1-905\n+ db2 stopped gtid=1-905\n+ db3 stopped gtid=1-905");

        assertThat(new LiveFindings(fleet.ports, () -> fleet.settings).report().all())
                .filteredOn(finding -> finding.severity() == FindingSeverity.CRITICAL)
                .extracting(Finding::code)
                .containsExactly("primary_read_only");
    }

    @Test
    void twoServersThatAreFencedInFavourOfEachOtherAreAnOutage() {
        fleet.returnFormerPrimary(fleet.failOver(), "read-only gtid=1-905");
        fleet.acknowledgeAll();
        PastRecoveries recoveries = new PastRecoveries(fleet.log);
        String uid = recoveries.addRunning(RecoveryKind.PRIMARY, "db1");
        fleet.apply(new RecoveryChange.SetServerStatus(uid, key("db2"), ServerStatus.Event.FENCE, fleet.now(), ""));
        recoveries.complete(uid, "");
        fleet.acknowledgeAll();

        assertThat(new LiveFindings(fleet.ports, () -> fleet.settings).report().all())
                .filteredOn(finding -> finding.severity() == FindingSeverity.CRITICAL)
                .extracting(Finding::code)
                .contains("primary_read_only");
    }

    @Test
    void aFormerPrimaryIsReportedUnderItsClusterUntilItRejoins() {
        String uid = fleet.failOver();
        assertThat(codes()).containsExactlyInAnyOrder("fence_unconfirmed", "recovery_unacknowledged");
        Finding unconfirmed = finding("fence_unconfirmed");
        assertThat(unconfirmed.cluster()).contains("shop");
        assertThat(unconfirmed.isSilenced()).isFalse();
        fleet.acknowledgeAll();

        fleet.returnFormerPrimary(uid, "read-only gtid=1-905");
        assertThat(codes()).containsExactly("server_left_behind");
        assertThat(findings().get(0).id()).isEqualTo(unconfirmed.id());
        assertThat(findings().get(0).action().command()).contains("quorate-client rejoin db1:3306");

        fleet.observe("db1 writable gtid=1-905");
        assertThat(finding("fenced_server_writable").severity()).isEqualTo(FindingSeverity.CRITICAL);
    }

    @Test
    void anotherServerAtTheFormerPrimarysAddressIsOfferedNoRejoin() {
        Instance failed = Topologies.parse("db1 gtid=1-900")
                .primary()
                .flatMap(Member::instance)
                .orElseThrow();
        String uid = fleet.failOver();
        fleet.apply(new FleetChange.Discover(new TreeSet<>(List.of(failed.key()))));
        fleet.apply(
                new FleetChange.RecordServers(List.of(LastKnownServer.of(failed, fleet.now(), List.of(), List.of()))));
        fleet.acknowledgeAll();
        String stranger = "99999999-9999-9999-9999-999999999999";

        fleet.returnFormerPrimary(uid, "read-only uuid=" + stranger + " gtid=" + stranger + ":1-7");

        assertThat(codes()).containsExactly("server_replaced");
        assertThat(findings().get(0).action().command()).isEmpty();
    }

    @Test
    void aFormerPrimaryWithErrantTransactionsIsOfferedTheExportAndNoRejoin() {
        fleet.returnFormerPrimary(fleet.failOver(), "read-only gtid=1-907");
        fleet.acknowledgeAll();
        fleet.advance(Duration.ofSeconds(1));

        assertThat(codes()).containsExactly("errant_transactions");
        assertThat(findings().get(0).since()).isEqualTo(fleet.now());
        assertThat(findings().get(0).message()).contains("2 errant transactions");
        assertThat(findings().get(0).action().kind()).isEqualTo(Kind.EXPORT_TRANSACTIONS);
    }

    @Test
    void acknowledgingTheBlockingRecoveryIsAnnouncedAsAFailover() {
        fleet.failOver();
        fleet.observe("db2 refused\n+ db3 io-error");

        FindingAction action = finding("failover_blocked").action();
        assertThat(action.kind()).isEqualTo(Kind.ACKNOWLEDGE);
        assertThat(action.failover()).contains(new Failover(key("db2"), Optional.of(key("db3"))));
        assertThat(action.command()).contains("quorate-client ack-recovery 1 --reason reviewed");
        assertThat(pendingFailovers()).containsExactly(FailoverObstacle.RECOVERY);

        fleet.acknowledgeAll();
        assertThat(codes()).contains("failover_running");
        assertThat(pendingFailovers()).isEmpty();
    }

    @Test
    void acknowledgingIsNotAdvisedIfNoReplicaCouldBePromoted() {
        fleet.failOver();
        fleet.observe("db2 refused gtid=1-40\n+ db3 io-error gtid=1-7,30-40");

        assertThat(finding("failover_blocked").action().kind()).isEqualTo(Kind.SHOW_READINESS);
        assertThat(pendingFailovers()).isEmpty();
    }

    @Test
    void aFailoverIsPendingOnlyIfOneObstacleRemains() {
        fleet.beginDowntime("db1");
        fleet.observe(TestFleet.DEAD_PRIMARY);
        assertThat(pendingFailovers()).containsExactly(FailoverObstacle.DOWNTIME);

        fleet.apply(new RecoveryChange.SetRecoveriesDisabled(true));
        assertThat(pendingFailovers()).isEmpty();

        fleet.apply(new MetadataChange.EndDowntime(key("db1")));
        assertThat(pendingFailovers()).containsExactly(FailoverObstacle.RECOVERIES_DISABLED);

        fleet.turnFailoverOff();
        assertThat(pendingFailovers()).isEmpty();
    }

    @Test
    void theEndOfTheBlockPeriodEndsItsFinding() {
        fleet.failOver();
        fleet.advance(Duration.ofMinutes(61));

        assertThat(codes()).doesNotContain("recovery_unacknowledged");
    }

    @Test
    void aDowntimeSilencesOnlyItsOwnServer() {
        fleet.beginDowntime("db3");
        fleet.observe("db1\n+ db2\n+ db3 timeout\n+ db4");
        assertThat(finding("server_unreachable").isSilenced()).isTrue();
        assertThat(report().severity()).isEqualTo(FindingSeverity.OK);

        fleet.observe("db1\n+ db2\n+ db3 timeout\n+ db4 stopped");
        assertThat(report().severity()).isEqualTo(FindingSeverity.WARNING);
    }

    @Test
    void aClusterDowntimeSilencesItsFormerPrimaryToo() {
        fleet.failOver();
        fleet.apply(new ClusterChange.SetDowntime(
                "c-1",
                Optional.of(new ClusterDowntime(
                        "alice", "move", fleet.now(), fleet.now().plusSeconds(60)))));

        assertThat(findings()).isNotEmpty().allMatch(Finding::isSilenced);
    }

    @Test
    void failoverThatIsOffIsOnlyInfoButAnOutageIsStillCritical() {
        fleet.turnFailoverOff();
        fleet.observe("db1\n+ db2 no-binlog lacks=RELOAD");
        assertThat(codes()).containsExactlyInAnyOrder("failover_off", "missing_privileges");
        assertThat(report().severity()).isEqualTo(FindingSeverity.INFO);

        fleet.observe(TestFleet.DEAD_PRIMARY);
        assertThat(report().severity()).isEqualTo(FindingSeverity.CRITICAL);
        assertThat(finding("failover_blocked").action().kind()).isEqualTo(Kind.RECOVER);
        assertThat(finding("failover_blocked").action().failover()).isPresent();
    }

    @Test
    void aTakeoverRaisesNoWarningUnlessItHangsAndKeepsUnrelatedFindings() {
        new PastRecoveries(fleet.log).addRunning(RecoveryKind.TAKEOVER, "db1");
        String duringTakeover = "db1 read-only\n+ db2 stopped\n+ db3";
        fleet.observe(duringTakeover);
        assertThat(report().severity()).isEqualTo(FindingSeverity.INFO);

        fleet.advance(Duration.ofMinutes(3));
        fleet.observe(duringTakeover + " errant=1");
        assertThat(finding("recovery_running").severity()).isEqualTo(FindingSeverity.WARNING);
        assertThat(codes()).contains("errant_transactions");
    }

    @Test
    void staleProbesAreNeverOk() {
        fleet.advance(Duration.ofSeconds(30));

        assertThat(codes()).contains("stale_data");
        assertThat(report().severity()).isEqualTo(FindingSeverity.WARNING);
    }

    @Test
    void missingPrivilegesComeWithAGrantStatement() {
        fleet.settings = new FindingSettings(Thresholds.DEFAULTS, key -> false, "o'neil", _ -> false);
        fleet.observe("db1\n+ db2 lacks=RELOAD\n+ db3 lacks=SYSTEM_USER");

        assertThat(codes()).containsExactly("missing_privileges");
        assertThat(findings().get(0).action().command().orElseThrow())
                .contains("GRANT RELOAD, SYSTEM_USER ON *.* TO ", "user = 'o''neil';");
    }

    @Test
    void aServerThatIsExcludedFromProblemsIsOnlyInfo() {
        fleet.settings = new FindingSettings(Thresholds.DEFAULTS, key("db3")::equals, "quorate", _ -> false);
        fleet.observe("db1\n+ db2\n+ db3 stopped");

        assertThat(finding("replication_stopped").severity()).isEqualTo(FindingSeverity.INFO);
    }

    @Test
    void aCommandQuotesTheServersName() {
        fleet.observe("db1\n+ db2\n+ db3;id stopped");

        assertThat(finding("replication_stopped").action().command())
                .contains("quorate-client start-replica 'db3;id:3306'");
    }

    @Test
    void aFailoverIsPlannedAgainOnlyAfterAChangeOrWhenThePlanHasExpired() {
        assertThat(plannedFailovers()).isEqualTo(1);
        fleet.observe(TestFleet.HEALTHY);
        assertThat(plannedFailovers()).isZero();
        fleet.observe(TestFleet.HEALTHY + " stopped");
        assertThat(plannedFailovers()).isEqualTo(1);
        fleet.advance(Duration.ofSeconds(5));
        assertThat(plannedFailovers()).isEqualTo(1);
    }

    private int plannedFailovers() {
        fleet.nodesReportCount.set(0);
        report();
        return fleet.nodesReportCount.get() - 1;
    }
}
