package io.quorate.control.act.operations.plan.provision;

import static io.quorate.control.act.operations.plan.move.PlanFixtures.key;
import static io.quorate.control.act.operations.plan.move.PlanFixtures.plan;
import static io.quorate.control.act.operations.plan.move.PlanFixtures.readyPlan;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.plan.CloneStep;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.move.Rejoin;
import io.quorate.model.InstanceKey;
import io.quorate.model.copy.CopyOptions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Plans the rebuild of db4 below db1. */
class ProvisioningTest {

    private static final Rebuild REBUILD = rebuild(false, Optional.empty());

    private static Rebuild rebuild(boolean discardsErrant, Optional<InstanceKey> donor) {
        return new Rebuild(key("db4"), key("db1"), new CopyOptions(true, discardsErrant, 0, donor, false));
    }

    private static String topology(String db1, String db2, String db3, String db4) {
        return """
                db1 primary gtid=1-905 %s
                + db2 gtid=1-905 %s
                + db3 gtid=1-905 %s
                + db4 gtid=1-900 read-only stopped %s
                """.formatted(db1, db2, db3, db4);
    }

    private static List<Step> steps(Operation operation, String topology) {
        return readyPlan(operation, topology).plan().stages().stream()
                .flatMap(stage -> stage.stepsPerServer().stream())
                .flatMap(server -> server.steps().stream())
                .toList();
    }

    private static Optional<RefusalCode> refusalCode(Operation operation, String topology) {
        return plan(operation, topology).fold(ready -> Optional.empty(), refusal -> Optional.of(refusal.code()));
    }

    private static Step cloneOf(String donor) {
        return new CloneStep.CloneInstance(key("db4"), key(donor));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "stopped",
                "unreachable",
                "filtered",
                "delay=60s",
                "errant=1-2",
                "gtid=1-899",
                "version=8.4.0",
                "tag=copy-pending",
                "tag=incomplete-data=filtered",
                "tag=incomplete-data=diverged",
                "tag=incomplete-data",
                "binlog-filter=app",
                "no-log-updates",
                "set=replica_skip_errors:1062",
                "semi-sync-active semi-sync-timeout=1d"
            })
    void anUnsuitableReplicaIsNeverTheDonor(String defect) {
        assertThat(steps(REBUILD, topology("", defect, "", ""))).contains(cloneOf("db3"));
        assertThat(refusalCode(rebuild(false, Optional.of(key("db2"))), topology("", defect, "", "")))
                .contains(RefusalCode.NO_SUITABLE_SERVER);
    }

    @ParameterizedTest
    @ValueSource(strings = {"maintenance", "downtime", "lag=600s", "dc=far", "rule=must_not"})
    void aLessSuitableReplicaIsTheDonorOnlyOnRequest(String drawback) {
        assertThat(steps(REBUILD, topology("", drawback, "", ""))).contains(cloneOf("db3"));
        assertThat(steps(rebuild(false, Optional.of(key("db2"))), topology("", drawback, "", "")))
                .contains(cloneOf("db2"));
    }

    @Test
    void aServerWithAnIpv6AddressIsNoCloneDonor() {
        String topology = topology("", "", "lag=600s", "").replace("db2", "[::1]:3306");

        assertThat(steps(REBUILD, topology)).contains(cloneOf("db3"));
        assertThat(refusalCode(rebuild(false, Optional.of(key("[::1]:3306"))), topology))
                .contains(RefusalCode.NO_SUITABLE_SERVER);
    }

    @Test
    void thePrimaryIsTheLastChoice() {
        assertThat(steps(REBUILD, topology("", "lag=600s", "maintenance", ""))).contains(cloneOf("db2"));
        assertThat(steps(REBUILD, topology("", "stopped", "maintenance", ""))).contains(cloneOf("db1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"db4", "db9"})
    void theDonorMustBeAnotherServerOfTheCluster(String donor) {
        assertThat(refusalCode(rebuild(false, Optional.of(key(donor))), topology("", "", "", "") + "db9 primary"))
                .contains(RefusalCode.NO_SUITABLE_SERVER);
    }

    @Test
    void aReplicatingServerOrThePrimaryIsNotErasedEvenWithAllOverrides() {
        Rebuild forced = rebuild(true, Optional.empty());

        assertThat(refusalCode(forced, topology("", "", "", "").replace("stopped", "")))
                .contains(RefusalCode.WRONG_STATE);
        assertThat(refusalCode(
                        new Rebuild(key("db1"), key("db2"), forced.options()), topology("read-only", "", "", "")))
                .contains(RefusalCode.REPLICATION_CYCLE);
    }

    @Test
    void onlyThePrimaryIsTheDonorAfterItHasReusedGtids() {
        assertThat(steps(REBUILD, topology("tag=reused-gtids=0-1-900", "", "", "")))
                .contains(cloneOf("db1"));
    }

    @Test
    void anIncompletePrimaryIsNoDonorEither() {
        assertThat(refusalCode(REBUILD, topology("tag=incomplete-data", "stopped", "stopped", "")))
                .contains(RefusalCode.NO_SUITABLE_SERVER);
    }

    /** The primary still counts a replica that has just stopped, and also the recipient. */
    @ParameterizedTest
    @CsvSource({
        "semi-sync-timeout=1d clients=0, stopped, false",
        "semi-sync-timeout=1d clients=3, stopped, false",
        "semi-sync-timeout=1d clients=4, stopped, true",
        "semi-sync-timeout=1d clients=1, sql-stopped semi-sync-replica, true",
        "semi-sync-timeout=1d clients=2 wait=2, sql-stopped semi-sync-replica, false",
        "semi-sync-timeout=1d clients=0 no-wait-without-replicas, stopped, true",
        "semi-sync-timeout=10s clients=0, stopped, true"
    })
    void aPrimaryIsTheDonorOnlyIfItsCommitsCompleteWithoutTheRecipient(String primary, String db2, boolean isDonor) {
        assertThat(refusalCode(REBUILD, topology("semi-sync-active " + primary, db2, "stopped", "semi-sync-replica")))
                .isEqualTo(isDonor ? Optional.empty() : Optional.of(RefusalCode.NO_SUITABLE_SERVER));
    }

    @ParameterizedTest
    @CsvSource({"5.7.44,true", "8.0.16,true", "8.0.17,false"})
    void aServerWithoutTheClonePluginUsesHooks(String version, boolean usesHooks) {
        assertThat(steps(REBUILD, "* version=" + version + "\n" + topology("", "", "", "")))
                .filteredOn(CloneStep.ReplaceData.class::isInstance)
                .containsExactly(usesHooks ? new CloneStep.RunCopyHooks(key("db4"), key("db2")) : cloneOf("db2"));
    }

    @Test
    void aServerJoinsAManagedClusterWithoutAcknowledging() {
        String topology = topology(
                "semi-sync-source tag=acknowledgers=count:1;required:1;servers:db2:3306",
                "semi-sync-replica",
                "",
                "semi-sync-plugins");

        for (Operation operation : List.of(REBUILD, new Rejoin(key("db4"), key("db1")))) {
            assertThat(steps(operation, topology))
                    .contains(new Step.SetSemiSync(key("db4"), Step.SetSemiSync.Side.REPLICA, false))
                    .doesNotContain(new Step.SetSemiSync(key("db4"), Step.SetSemiSync.Side.REPLICA, true));
        }
        assertThat(steps(REBUILD, topology)).contains(cloneOf("db3"));
    }
}
