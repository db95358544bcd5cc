package io.quorate.control.act.gate.erase;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.plan.BinlogStep;
import io.quorate.control.act.operations.plan.CloneStep;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.gtid.ForgetErrant;
import io.quorate.control.act.operations.plan.provision.Rebuild;
import io.quorate.control.act.operations.plan.provision.ResumedCopy.RepeatCopy;
import io.quorate.control.act.operations.plan.server.PurgeLogs;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topologies;
import io.quorate.model.copy.CopyOptions;
import io.quorate.model.copy.CopySource;
import io.quorate.model.copy.ErasePermit;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.copy.PendingCopy.Baseline;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Judges the erasure of db3, a stopped replica of db1, with db2 as the donor. */
class ErasureGateTest {

    private static final InstanceKey SERVER = key("db3");
    private static final String CLUSTER = "11111111-1111-1111-1111-111111111111";
    private static final String OWN = "33333333-3333-3333-3333-333333333333";
    private static final String OTHER = "99999999-9999-9999-9999-999999999999";

    private static final CopyOptions EMPTY_ONLY = new CopyOptions(false, false, 0, Optional.empty(), false);
    private static final CopyOptions ERASE = new CopyOptions(true, false, 0, Optional.empty(), false);
    private static final CopyOptions DISCARD = new CopyOptions(true, true, 0, Optional.empty(), false);

    private static final Erasure RESET = new Erasure(
            new ForgetErrant(SERVER, /* isExportOptional= */ false),
            new BinlogStep.RemoveErrantGtids(SERVER, OracleGtidSet.empty()));
    private static final Erasure PURGE = new Erasure(
            new PurgeLogs(SERVER, Optional.empty(), true),
            new BinlogStep.PurgeBinaryLogs(SERVER, "binlog.000002", OptionalInt.empty()));

    private Optional<List<String>> databases = Optional.of(List.of("app"));
    private List<String> readers = List.of();
    private List<InstanceKey> recipients = List.of();
    private boolean canExport = true;

    private static Erasure rebuild(CopyOptions options) {
        return new Erasure(new Rebuild(SERVER, key("db1"), options), new CloneStep.CloneInstance(SERVER, key("db2")));
    }

    /** In the keywords, C stands for the cluster's UUID, O for the server's own and X for another. */
    private ErasureFacts facts(String db1, String db2, String db3) {
        String text = """
                db1 primary uuid=C gtid=C:1-905 %s
                + db2 gtid=C:1-905 %s
                + db3 uuid=O gtid=C:1-900 read-only %s
                """.formatted(db1, db2, db3.contains("sql-") || db3.contains("io-") ? db3 : "stopped " + db3);
        PlanContext context = new PlanContext(
                Topologies.parse(text.replace("C", CLUSTER).replace("O", OWN).replace("X", OTHER)),
                OperationPolicy.DEFAULTS,
                Topologies.NOW);
        return new ErasureFacts(
                context,
                context.member(SERVER).flatMap(Member::instance).orElseThrow(),
                context.member(key("db1")).flatMap(Member::instance),
                databases,
                readers,
                recipients,
                Optional.empty(),
                /* holdsLostBinlogTail= */ false,
                canExport,
                Optional.empty());
    }

    private ErasureFacts facts(String db3) {
        return facts("", "", db3);
    }

    private static Optional<RefusalCode> firstCheck(Erasure erasure, ErasureFacts facts) {
        return new ErasureGate(erasure, facts).checkPlan().map(Refusal::code);
    }

    private static Optional<RefusalCode> lastCheck(Erasure erasure, ErasureFacts planned, ErasureFacts current) {
        assertThat(firstCheck(erasure, planned)).isEmpty();
        return new ErasureGate(erasure, planned).checkBeforeErasing(current).map(Refusal::code);
    }

    @Test
    void admitsAServerThatHasNotChanged() {
        for (Erasure erasure : List.of(rebuild(ERASE), RESET, PURGE)) {
            assertThat(lastCheck(erasure, facts("gtid=C:1-900,O:1"), facts("gtid=C:1-900,O:1")))
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "uuid=X",
                "server-id=77",
                "gtid=C:1-901",
                "gtid=C:1-899",
                "gtid=C:1-900,O:1",
                "io-connecting",
                "\n  + db4"
            })
    void aPermitLapsesEvenWithAllOverrides(String change) {
        assertThat(lastCheck(rebuild(DISCARD), facts(""), facts(change))).contains(RefusalCode.WRONG_STATE);
        assertThat(lastCheck(RESET, facts(""), facts(change))).contains(RefusalCode.WRONG_STATE);
    }

    @Test
    void aResetNeedsTheGtidsOfTheSourceForItsExport() {
        assertThat(lastCheck(RESET, facts(""), facts("mariadb no-gtid", "", "")))
                .contains(RefusalCode.ERRANT_TRANSACTIONS);
    }

    @Test
    void relayLogsWithUnknownGtidsFromAnotherSourceAreNotErased() {
        String channel = "no-gtid gtid-mode=ON detached read=bin.000002:900 exec=bin.000002:";

        assertThat(firstCheck(rebuild(ERASE), facts(channel + 900))).isEmpty();
        assertThat(firstCheck(rebuild(ERASE), facts(channel + 500))).contains(RefusalCode.ERRANT_TRANSACTIONS);
        assertThat(firstCheck(rebuild(DISCARD), facts(channel + 500))).isEmpty();
    }

    @Test
    void aPurgeNeedsOnlyTheSameServer() {
        assertThat(lastCheck(PURGE, facts(""), facts("gtid=C:1-905 writable io-connecting\n  + db4")))
                .isEmpty();
        assertThat(lastCheck(PURGE, facts(""), facts("uuid=X"))).contains(RefusalCode.WRONG_STATE);
    }

    @Test
    void aRunningApplierMayAddOnlyReplicatedTransactions() {
        assertThat(lastCheck(rebuild(ERASE), facts("io-stopped"), facts("gtid=C:1-903")))
                .isEmpty();
        assertThat(lastCheck(RESET, facts("io-stopped"), facts("gtid=C:1-903,O:1")))
                .contains(RefusalCode.WRONG_STATE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"writable", "also-from=db2", "\n  + db4", "\n  + db4 stopped", "\n  + db4 unreachable"})
    void aServerThatIsInUseIsRefusedAtOnce(String use) {
        assertThat(firstCheck(rebuild(DISCARD), facts(use))).contains(RefusalCode.WRONG_STATE);
    }

    @Test
    void aReaderOfTheBinaryLogsCountsAsAReplica() {
        readers = List.of("10.0.0.9");
        assertThat(firstCheck(rebuild(DISCARD), facts(""))).contains(RefusalCode.WRONG_STATE);
        assertThat(firstCheck(RESET, facts(""))).contains(RefusalCode.WRONG_STATE);
    }

    @Test
    void theDonorOfAnotherCopyIsRefused() {
        recipients = List.of(key("db4"));
        assertThat(firstCheck(rebuild(DISCARD), facts(""))).contains(RefusalCode.WRONG_STATE);
    }

    @Test
    void withoutConfirmationTheServerMustProvablyStayEmpty() {
        assertThat(firstCheck(rebuild(EMPTY_ONLY), facts(""))).contains(RefusalCode.WRONG_STATE);
        databases = Optional.of(List.of());
        ErasureFacts empty = facts("writable");
        assertThat(lastCheck(rebuild(EMPTY_ONLY), empty, facts(""))).isEmpty();
        assertThat(lastCheck(rebuild(EMPTY_ONLY), empty, empty)).contains(RefusalCode.WRONG_STATE);
        databases = Optional.empty();
        assertThat(lastCheck(rebuild(EMPTY_ONLY), empty, facts(""))).contains(RefusalCode.WRONG_STATE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "retrieved=C:1-907",
                "tag=incomplete-data=diverged no-log-updates",
                "tag=incomplete-data=diverged retrieved=C:1-903 exec=older.000001:4"
            })
    void whatCannotBeExportedNeedsTheOverride(String state) {
        assertThat(firstCheck(rebuild(ERASE), facts(state))).contains(RefusalCode.ERRANT_TRANSACTIONS);
        assertThat(firstCheck(rebuild(DISCARD), facts(state))).isEmpty();
    }

    @Test
    void aConnectedReplicaMayHaveReceivedMoreThanItsSourceHasCommitted() {
        assertThat(firstCheck(rebuild(ERASE), facts("sql-error retrieved=C:1-907")))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"''|gtid=C:1-900,O:1", "''|tag=incomplete-data=diverged", "tag=reused-gtids=C:900|''"})
    void uniqueTransactionsNeedAPlaceForTheExport(String db1, String db3) {
        assertThat(UniqueTransactions.of(facts(db1, "", db3)).orElseThrow().isEmpty())
                .isFalse();
        canExport = false;
        assertThat(firstCheck(rebuild(ERASE), facts(db1, "", db3))).contains(RefusalCode.ERRANT_TRANSACTIONS);
        assertThat(firstCheck(rebuild(ERASE), facts(""))).isEmpty();
    }

    @Test
    void aResetNeedsAnExportUnlessItDiscards() {
        canExport = false;
        ErasureFacts errant = facts("gtid=C:1-900,O:1");

        assertThat(firstCheck(RESET, errant)).contains(RefusalCode.ERRANT_TRANSACTIONS);
        assertThat(firstCheck(
                        new Erasure(new ForgetErrant(SERVER, /* isExportOptional= */ true), RESET.step()), errant))
                .isEmpty();
        assertThat(firstCheck(PURGE, errant)).isEmpty();
    }

    @Test
    void transactionsThatTheSourceLosesAfterTheExportAreNotDiscarded() {
        assertThat(lastCheck(rebuild(DISCARD), facts(""), facts("gtid=C:1-899", "", "")))
                .contains(RefusalCode.ERRANT_TRANSACTIONS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"gtid=C:1-899", "unreachable", "stopped", "tag=incomplete-data", "uuid=X gtid=C:1-905,X:1"})
    void theDonorIsCheckedAgain(String change) {
        assertThat(lastCheck(rebuild(DISCARD), facts(""), facts("", change, "")))
                .contains(RefusalCode.NO_SUITABLE_SERVER);
    }

    @Test
    void theSourceMustStayTheSameServer() {
        assertThat(lastCheck(rebuild(DISCARD), facts(""), facts("uuid=X", "", "")))
                .contains(RefusalCode.WRONG_STATE);
        assertThat(firstCheck(repetition(Optional.of(ErasePermit.of(facts("").server()))), facts("uuid=X", "", "")))
                .contains(RefusalCode.WRONG_STATE);
    }

    private static Erasure repetition(Optional<ErasePermit> permit) {
        PendingCopy.Request request = new PendingCopy.Request(
                "id",
                Topologies.NOW.minus(Duration.ofMinutes(5)),
                key("db1"),
                true,
                DISCARD,
                permit,
                permit.map(given -> new CopySource(1, CLUSTER, Topologies.NOW.minus(Duration.ofMinutes(5)))),
                "",
                Optional.empty(),
                Optional.empty());
        PendingCopy copy = new PendingCopy(
                request,
                key("db2"),
                1,
                Baseline.of(GtidSet.parse(CLUSTER + ":1-903")),
                "",
                PendingCopy.Phase.HOOKS,
                0,
                "");
        return new Erasure(new RepeatCopy(SERVER, key("db1"), copy), new CloneStep.RunCopyHooks(SERVER, key("db2")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "''|true",
                "gtid=C:1-904 uptime=1m uuid=X|true",
                "gtid=C:1-904 uptime=1h|false",
                "gtid=C:1-904,O:1 uptime=1m|false",
                "gtid=C:1-904 uptime=1m server-id=77|false",
                "gtid=C:1-500 uptime=1m|false",
                "uuid=X|false"
            })
    void aRepetitionFindsTheOriginalDataOrTheFinishedCopy(String state, boolean isAdmitted) {
        Erasure repetition = repetition(Optional.of(ErasePermit.of(facts("").server())));

        assertThat(firstCheck(repetition, facts(state)))
                .isEqualTo(isAdmitted ? Optional.empty() : Optional.of(RefusalCode.WRONG_STATE));
    }

    @Test
    void aCopyFromAnEarlierReleaseIsNotStartedAgain() {
        assertThat(firstCheck(repetition(Optional.empty()), facts(""))).contains(RefusalCode.WRONG_STATE);
    }

    @Test
    void anAutomaticCopyNeedsARecovery() {
        assertThat(firstCheck(rebuild(CopyOptions.automatic(0)), facts(""))).contains(RefusalCode.WRONG_STATE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"uuid=X", "gtid=C:1-901", "tag=incomplete-data=diverged"})
    void aPreviewIsBoundToTheServersState(String change) {
        assertThat(new ErasurePreview(rebuild(DISCARD), facts(change)).state())
                .isNotEqualTo(new ErasurePreview(rebuild(DISCARD), facts("")).state());
    }

    @Test
    void aPreviewShowsWhatTheServerHolds() {
        assertThat(String.join("\n", new ErasurePreview(rebuild(ERASE), facts("gtid=C:1-900,O:4-5")).risks()))
                .contains("app", CLUSTER + ":1-900", OWN + ":4-5");
    }
}
