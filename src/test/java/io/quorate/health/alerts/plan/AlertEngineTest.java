package io.quorate.health.alerts.plan;

import static io.quorate.health.alerts.AlertFixtures.ALERTMANAGER;
import static io.quorate.health.alerts.AlertFixtures.DB1;
import static io.quorate.health.alerts.AlertFixtures.DELAY_SECONDS;
import static io.quorate.health.alerts.AlertFixtures.PAGERDUTY;
import static io.quorate.health.alerts.AlertFixtures.RESOLVE_DELAY_SECONDS;
import static io.quorate.health.alerts.AlertFixtures.SLACK;
import static io.quorate.health.alerts.AlertFixtures.START;
import static io.quorate.health.alerts.AlertFixtures.alert;
import static io.quorate.health.alerts.AlertFixtures.finding;
import static io.quorate.health.alerts.AlertFixtures.noQuorum;
import static io.quorate.health.alerts.AlertFixtures.receiver;
import static io.quorate.health.alerts.AlertFixtures.report;
import static io.quorate.health.alerts.AlertFixtures.settings;
import static io.quorate.model.findings.FindingSeverity.CRITICAL;
import static io.quorate.model.findings.FindingSeverity.INFO;
import static io.quorate.model.findings.FindingSeverity.WARNING;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.AlertState;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.StateCodec;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryRecord.Result;
import io.quorate.model.alerts.AlertSettings;
import io.quorate.model.alerts.Notification;
import io.quorate.model.alerts.Receiver.Route;
import io.quorate.model.findings.Finding;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AlertEngineTest {

    private static final int LONG_ENOUGH = 40;
    private static final Finding DOWN = finding("down", CRITICAL);
    private static final Result SUCCESS = success(Optional.empty());
    private static final Result FAILURE = Result.failed(List.of("no candidate"));

    private final List<RecoveryRecord> recoveries = new ArrayList<>();
    private final List<Long> attemptSeconds = new ArrayList<>();
    private AlertSettings settings = settings(receiver("chat", SLACK));
    private AlertEngine engine = new AlertEngine(false);
    private ReplicatedState state = ReplicatedState.EMPTY;
    private OptionalLong epoch = OptionalLong.of(1);
    private boolean isComplete = true;
    private boolean canStore = true;
    private boolean leavesQuorumLossToPeer;
    private Predicate<Notification> isRejected = notification -> false;
    private Duration retryAfter = Duration.ZERO;
    private Duration now = Duration.ZERO;

    @Test
    void sendsALastingFindingOnceAndThenItsResolution() {
        assertThat(run(DELAY_SECONDS, DOWN)).isEmpty();
        assertThat(run(1, DOWN)).containsExactly("chat FIRING down CRITICAL");
        assertThat(run(500, DOWN)).isEmpty();
        assertThat(run(RESOLVE_DELAY_SECONDS)).isEmpty();
        assertThat(run(1)).containsExactly("chat RESOLVED down CRITICAL");
        assertThat(run(LONG_ENOUGH)).isEmpty();
        assertThat(state.alertState().notifications()).isEmpty();
    }

    @Test
    void anAlertIsNotResolvedWhileAFailedPrimaryHidesItsFinding() {
        Finding block = finding("block", "recovery_unacknowledged", WARNING, Optional.of("shop"), false);
        Finding failure = finding("down", "failover_blocked", CRITICAL, Optional.of("shop"), false);
        run(LONG_ENOUGH, block);

        assertThat(run(LONG_ENOUGH * 2, failure)).containsExactly("chat FIRING down CRITICAL");
        assertThat(run(LONG_ENOUGH))
                .containsExactlyInAnyOrder("chat RESOLVED block WARNING", "chat RESOLVED down CRITICAL");
    }

    @Test
    void aBriefFlapNeitherOpensNorClosesAnAlert() {
        for (int i = 0; i < 5; i++) {
            assertThat(run(DELAY_SECONDS, DOWN)).isEmpty();
            assertThat(run(1)).isEmpty();
        }
        assertThat(run(LONG_ENOUGH, DOWN)).hasSize(1);
        for (int i = 0; i < 5; i++) {
            assertThat(run(RESOLVE_DELAY_SECONDS)).isEmpty();
            assertThat(run(1, DOWN)).isEmpty();
        }
    }

    @Test
    void aNewLeaderNeitherRepeatsAnAlertNorResolvesItBeforeItHasProbed() {
        run(LONG_ENOUGH, DOWN);
        changeLeader();
        isComplete = false;
        assertThat(run(LONG_ENOUGH)).isEmpty();
        isComplete = true;
        assertThat(run(LONG_ENOUGH, DOWN)).isEmpty();
        changeLeader();
        assertThat(run(LONG_ENOUGH)).containsExactly("chat RESOLVED down CRITICAL");
    }

    @Test
    void downtimeSilencesAFindingUntilItEnds() {
        Finding silenced = finding("down", "down", CRITICAL, Optional.of("shop"), true);
        assertThat(run(LONG_ENOUGH, silenced)).isEmpty();
        assertThat(run(LONG_ENOUGH, DOWN)).containsExactly("chat FIRING down CRITICAL");
        assertThat(run(LONG_ENOUGH, silenced)).containsExactly("chat SILENCED down CRITICAL");
        assertThat(run(LONG_ENOUGH, DOWN)).containsExactly("chat FIRING down CRITICAL");
    }

    @Test
    void aLaterStageOfAnIncidentIsSentOnlyIfItIsMoreSevere() {
        settings = settings(
                receiver("chat", SLACK), receiver("pager", PAGERDUTY, new Route(CRITICAL, List.of("*"), true, true)));
        Finding warning = finding("down", WARNING);
        assertThat(run(LONG_ENOUGH, warning)).containsExactly("chat FIRING down WARNING");
        assertThat(run(2, DOWN)).isEmpty();
        assertThat(run(LONG_ENOUGH, finding("down", "later_stage", WARNING, Optional.of("shop"), false)))
                .isEmpty();
        assertThat(run(LONG_ENOUGH, DOWN)).containsExactly("chat FIRING down CRITICAL", "pager FIRING down CRITICAL");
        assertThat(run(LONG_ENOUGH, warning)).containsExactly("pager DOWNGRADED down CRITICAL");
    }

    @Test
    void onlyAlertmanagerGetsTheTextOfALaterStage() {
        settings = settings(receiver("am", ALERTMANAGER), receiver("chat", SLACK));
        run(LONG_ENOUGH, DOWN);
        run(1, finding("down", "later_stage", CRITICAL, Optional.of("shop"), false));
        assertThat(state.alertState().notifications().values())
                .extracting(n -> n.receiver() + " " + n.alert().code())
                .containsExactly("am later_stage", "chat down");
    }

    @Test
    void theSummaryOfALargeOutageLeadsAndStandsForItsRunningFailovers() {
        settings = settings(
                receiver("all", PAGERDUTY),
                receiver("team", SLACK, new Route(INFO, List.of("alias=shop"), true, true)));
        Finding[] findings = {
            finding("blocked", "failover_blocked", CRITICAL, Optional.of("billing"), false),
            finding("running", "failover_running", CRITICAL, Optional.of("shop"), false),
            finding("summary", "large_outage", CRITICAL, Optional.empty(), false)
        };

        assertThat(run(LONG_ENOUGH, findings))
                .containsExactly(
                        "all FIRING summary CRITICAL", "team FIRING running CRITICAL", "all FIRING blocked CRITICAL");
        assertThat(run(300, findings)).containsExactly("all FIRING running CRITICAL");
    }

    @Test
    void routesByClusterAndService() {
        settings = settings(
                receiver("shop", SLACK, new Route(INFO, List.of("alias=shop"), false, true)),
                receiver("platform", SLACK, new Route(INFO, List.of(), true, true)));
        assertThat(run(
                        LONG_ENOUGH,
                        DOWN,
                        finding("other", "other", CRITICAL, Optional.of("billing"), false),
                        finding("node", "node", WARNING, Optional.empty(), false)))
                .containsExactly("shop FIRING down CRITICAL", "platform FIRING node WARNING");
    }

    @Test
    void aReloadSendsOpenAlertsToANewReceiverAndForgetsARemovedOne() {
        run(LONG_ENOUGH, DOWN);
        settings = settings(receiver("new", SLACK));
        assertThat(run(LONG_ENOUGH, DOWN)).containsExactly("new FIRING down CRITICAL");
        assertThat(state.alertState().notifications()).containsOnlyKeys("new down");
    }

    @Test
    void sendsEvenIfNothingCanBeStored() {
        canStore = false;
        assertThat(run(DELAY_SECONDS + 1, DOWN)).isEmpty();
        assertThat(run(LONG_ENOUGH, DOWN)).containsExactly("chat FIRING down CRITICAL");
        assertThat(run(LONG_ENOUGH)).containsExactly("chat RESOLVED down CRITICAL");
    }

    @Test
    void backsOffFromAFailingReceiverAndReportsIt() {
        isRejected = notification -> true;
        run(100, DOWN);
        assertThat(attemptSeconds).containsExactly(6L, 7L, 9L, 13L, 21L, 37L, 67L, 97L);
        assertThat(engine.statuses().get(0).failure().orElseThrow().since()).isEqualTo(START.plusSeconds(6));
        assertThat(engine.statuses().get(0).pendingCount()).isOne();

        retryAfter = Duration.ofSeconds(100);
        run(120, DOWN);
        isRejected = notification -> false;
        assertThat(run(LONG_ENOUGH, DOWN)).containsExactly("chat FIRING down CRITICAL");
        assertThat(attemptSeconds).endsWith(127L, 227L);
        assertThat(engine.statuses().get(0).failure()).isEmpty();
    }

    @Test
    void anEventThatPagerDutyRejectsDoesNotBlockTheOthers() {
        settings = settings(receiver("pager", PAGERDUTY));
        isRejected = notification -> notification.alert().id().equals("down");
        assertThat(run(LONG_ENOUGH, DOWN, finding("lag", WARNING))).containsExactly("pager FIRING lag WARNING");
    }

    @Test
    void repeatsFiringAlertsToAlertmanagerAlsoWithoutAQuorum() {
        settings = settings(receiver("am", ALERTMANAGER));
        assertThat(run(DELAY_SECONDS + 121, DOWN)).hasSize(3).containsOnly("am FIRING down CRITICAL");
        epoch = OptionalLong.empty();
        assertThat(run(130)).as("on a follower").isEmpty();
        assertThat(run(DELAY_SECONDS + 61, noQuorum()))
                .filteredOn("am FIRING down CRITICAL"::equals)
                .hasSize(2);
    }

    @Test
    void aNodeWithoutALeaderReportsThatUnlessAPeerDoes() {
        epoch = OptionalLong.empty();
        leavesQuorumLossToPeer = true;
        assertThat(run(LONG_ENOUGH, noQuorum(), DOWN)).isEmpty();
        leavesQuorumLossToPeer = false;
        assertThat(run(LONG_ENOUGH, noQuorum(), DOWN)).containsExactly("chat FIRING no_quorum CRITICAL");
        assertThat(run(LONG_ENOUGH)).containsExactly("chat RESOLVED no_quorum CRITICAL");
        assertThat(state).isEqualTo(ReplicatedState.EMPTY);
    }

    @Test
    void aNewLeaderResolvesAForgottenLossOfQuorumInPagerDuty() {
        settings = settings(receiver("chat", SLACK), receiver("pager", PAGERDUTY));
        engine = new AlertEngine(true);
        assertThat(run(200)).containsExactly("pager RESOLVED no_quorum CRITICAL");
    }

    @Test
    void announcesOnlyRecoveriesThatEndAfterAlertsWereConfigured() {
        end(begin(RecoveryKind.PRIMARY), SUCCESS);
        int slow = begin(RecoveryKind.PRIMARY);
        assertThat(run(2)).isEmpty();
        end(begin(RecoveryKind.SEMI_SYNC), SUCCESS);
        assertThat(run(2)).containsExactly("chat EVENT recovery:r2 INFO");
        end(slow, success(Optional.of(new RecoveryRecord.Loss("uuid:7", Optional.of(1L), START))));
        changeLeader();
        assertThat(run(2)).containsExactly("chat EVENT recovery:r1 CRITICAL");
        changeLeader();
        assertThat(run(LONG_ENOUGH)).isEmpty();
    }

    @Test
    void doesNotAnnounceARecoveryFromTheTimeInWhichAlertsWereOff() {
        run(1);
        end(begin(RecoveryKind.PRIMARY), SUCCESS);
        now = now.plusHours(2);
        assertThat(run(LONG_ENOUGH)).isEmpty();
    }

    @Test
    void announcesTheFirstOfASeriesOfFailedRecoveriesAndTheSuccess() {
        run(1);
        List<String> sent = new ArrayList<>();
        for (Result result : List.of(FAILURE, FAILURE, FAILURE, SUCCESS)) {
            end(begin(RecoveryKind.PRIMARY), result);
            sent.addAll(run(30));
        }
        assertThat(sent).containsExactly("chat EVENT recovery:r0 WARNING", "chat EVENT recovery:r3 WARNING");
    }

    @Test
    void announcesAResumedRecoveryOnce() {
        int interrupted = begin(RecoveryKind.PRIMARY);
        run(2);
        end(interrupted, FAILURE);
        int resumed = begin(RecoveryKind.PRIMARY);
        assertThat(run(2)).isEmpty();
        end(resumed, FAILURE);
        assertThat(run(2)).containsExactly("chat EVENT recovery:r1 WARNING");
    }

    @Test
    void aPlannedTakeoverHoldsBackWarningsUnlessItIsStuckButNoOutage() {
        settings = settings(receiver("chat", SLACK), receiver("pager", PAGERDUTY));
        int takeover = begin(RecoveryKind.TAKEOVER);
        Finding warning = finding("lag", WARNING);
        assertThat(run(LONG_ENOUGH, warning)).isEmpty();
        end(takeover, SUCCESS);
        assertThat(run(2, warning)).containsExactly("chat EVENT recovery:r0 INFO");

        begin(RecoveryKind.TAKEOVER);
        assertThat(run(LONG_ENOUGH, DOWN)).contains("pager FIRING down CRITICAL");
        assertThat(run(90, DOWN, warning)).contains("chat FIRING lag WARNING");
    }

    @Test
    void theBacklogOfADeadReceiverIsBounded() {
        isRejected = notification -> true;
        run(LONG_ENOUGH, DOWN);
        run(LONG_ENOUGH);
        IntStream.range(0, Backlog.MAX_PER_RECEIVER + 9).forEach(i -> {
            now = now.plusMillis(1);
            end(begin(RecoveryKind.SEMI_SYNC), SUCCESS);
        });
        run(1);
        assertThat(engine.droppedCount()).isEqualTo(10);
        assertThat(state.alertState().notifications())
                .hasSize(Backlog.MAX_PER_RECEIVER)
                .containsKeys("chat down", "chat recovery:r10")
                .doesNotContainKey("chat recovery:r9");
    }

    @Test
    void aSnapshotHasNoFieldForAlertsUntilTheyAreUsed() {
        assertThat(new String(StateCodec.encode(state), StandardCharsets.ISO_8859_1))
                .doesNotContain("alerts");
        run(LONG_ENOUGH, DOWN);
        assertThat(StateCodec.decodeState(StateCodec.encode(state)).alertState().notifications())
                .containsOnlyKeys("chat down");
    }

    @Test
    void aMessageWithAnUnpairedSurrogateIsStoredUnchanged() {
        Notification notification = Notification.pending("chat", alert("id", "cut \ud83d"), Notification.Status.FIRING);
        Change change = StateDifference.between(AlertState.EMPTY, AlertState.EMPTY.with(notification))
                .orElseThrow();
        assertThat(StateCodec.decodeChange(StateCodec.encode(change))).isEqualTo(change);
    }

    /** Runs the engine once a second with these findings, and returns what the receivers accepted. */
    private List<String> run(int seconds, Finding... findings) {
        List<String> accepted = new ArrayList<>();
        for (int i = 0; i < seconds; i++) {
            now = now.plusSeconds(1);
            engine.observe(
                    new AlertEngine.Input(
                            settings,
                            epoch,
                            state.alertState(),
                            report(isComplete, List.of(findings)),
                            recoveries,
                            leavesQuorumLossToPeer,
                            wallTime()),
                    now);
            store();
            engine.nextDeliveries(state.alertState(), now).forEach(delivery -> deliver(delivery, accepted));
            store();
        }
        return accepted;
    }

    private void deliver(Delivery delivery, List<String> accepted) {
        attemptSeconds.add(now.toSeconds());
        if (delivery.notifications().stream().anyMatch(isRejected)) {
            engine.onFailed(delivery, "rejected", retryAfter, now, wallTime());
            return;
        }
        engine.onDelivered(delivery, now);
        delivery.notifications()
                .forEach(n -> accepted.add(n.receiver() + " " + n.status() + " "
                        + n.alert().id() + " " + n.alert().severity()));
    }

    private void store() {
        while (canStore && engine.nextChange(state.alertState()).isPresent()) {
            state = engine.nextChange(state.alertState())
                    .orElseThrow()
                    .applyTo(state)
                    .state();
        }
    }

    private void changeLeader() {
        engine = new AlertEngine(false);
        epoch = OptionalLong.of(epoch.orElseThrow() + 1);
    }

    private Instant wallTime() {
        return START.plus(now);
    }

    /** Starts a recovery in the cluster {@code shop}, and returns its index. */
    private int begin(RecoveryKind kind) {
        int index = recoveries.size();
        FailureSummary failure = new FailureSummary(
                DB1, "DeadMaster", "", List.of(), "db1:3306", "shop", "", true, false, List.of(), "");
        recoveries.add(new RecoveryRecord(
                index + 1L,
                "r" + index,
                kind,
                failure,
                "node",
                1,
                0,
                wallTime(),
                wallTime(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false));
        return index;
    }

    private void end(int index, Result result) {
        recoveries.set(index, recoveries.get(index).withResult(result, wallTime()));
    }

    private static Result success(Optional<RecoveryRecord.Loss> loss) {
        Optional<InstanceKey> successor = Optional.of(new InstanceKey("db2", 3306));
        return new Result(
                true,
                successor,
                "",
                "",
                BinlogCoordinates.NONE,
                List.of(),
                List.of(),
                List.of(),
                loss,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }
}
