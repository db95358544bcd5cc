package io.quorate.consensus.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.Formats;
import io.quorate.consensus.statemachine.HousekeepingChange;
import io.quorate.consensus.statemachine.KeyValueChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.StateCodec;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.model.InstanceKey;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the single-node log on a real journal, across restarts. */
class SingleNodeLogTest {

    private static final InstanceKey DB1 = new InstanceKey("db1", 3306);
    private static final InstantSource CLOCK = InstantSource.fixed(Instant.parse("2026-03-01T10:00:00Z"));

    @TempDir
    private Path folder;

    @Test
    void becomesLeaderAfterReplayingItsJournal() {
        withStartedLog(log -> {
            assertThat(log.leadership().isLeader()).isTrue();
            assertThat(log.leadership().leader()).contains("n1");
            assertThat(log.state()).isEqualTo(ReplicatedState.EMPTY);
        });
    }

    @Test
    void anAcknowledgedChangeSurvivesARestart() {
        withStartedLog(log -> assertThat(await(log.propose(new FleetChange.Discover(new TreeSet<>(List.of(DB1))))))
                .isEqualTo(Outcome.done()));
        withStartedLog(log -> assertThat(log.state().fleet().known()).containsExactly(DB1));
    }

    @Test
    void theFirstWriteSwitchesToTheCurrentFormat() {
        withStartedLog(log -> await(log.propose(new FleetChange.Discover(new TreeSet<>(List.of(DB1))))));

        withStartedLog(log -> {
            assertThat(log.state().format()).isEqualTo(Formats.CURRENT);
            assertThat(log.state().recoveries().hasRecoverySequence()).isTrue();
        });
    }

    @Test
    void aRefusedChangeLeavesTheStateUnchanged() {
        withStartedLog(log -> assertThat(await(log.propose(new MetadataChange.EndMaintenance(7))))
                .isEqualTo(Outcome.refused("no maintenance with id 7 is active")));
        withStartedLog(log -> assertThat(log.state())
                .isEqualTo(new HousekeepingChange.ActivateFormat(Formats.CURRENT)
                        .applyTo(ReplicatedState.EMPTY)
                        .state()));
    }

    @Test
    void changesAreAppliedInTheOrderInWhichTheyWereProposed() {
        withStartedLog(log -> {
            CompletionStage<Outcome> disableRecoveries = log.propose(new RecoveryChange.SetRecoveriesDisabled(true));
            CompletionStage<Outcome> enableRecoveries = log.propose(new RecoveryChange.SetRecoveriesDisabled(false));
            await(disableRecoveries);
            await(enableRecoveries);
            assertThat(log.state().recoveries().areRecoveriesDisabled()).isFalse();
        });
    }

    @Test
    void aRequestWithAnIdTakesEffectOnceEvenAfterARestart() {
        RecoveryChange.SetRecoveriesDisabled disableRecoveries = new RecoveryChange.SetRecoveriesDisabled(true);
        withStartedLog(
                log -> assertThat(await(log.propose(disableRecoveries, "r1"))).isEqualTo(Outcome.done()));
        withStartedLog(log -> {
            await(log.propose(new RecoveryChange.SetRecoveriesDisabled(false)));
            assertThat(await(log.propose(disableRecoveries, "r1"))).isEqualTo(Outcome.done());
            assertThat(log.state().recoveries().areRecoveriesDisabled()).isFalse();
        });
    }

    @Test
    void aRefusedRequestGetsTheSameOutcomeAfterARestart() {
        Outcome refusedOutcome = Outcome.refused("no maintenance with id 7 is active");
        withStartedLog(log -> assertThat(await(log.propose(new MetadataChange.EndMaintenance(7), "r1")))
                .isEqualTo(refusedOutcome));
        withStartedLog(log -> assertThat(await(log.propose(new MetadataChange.EndMaintenance(7), "r1")))
                .isEqualTo(refusedOutcome));
    }

    /** The changes are written in batches, but each must see the effects of the earlier changes. */
    @Test
    void batchedChangesGetTheSameOutcomesAsSequentialChanges() {
        Instant now = CLOCK.instant();
        withStartedLog(log -> {
            List<CompletionStage<Outcome>> outcomes = new ArrayList<>();
            for (int i = 0; i < 500; i++) {
                outcomes.add(log.propose(new MetadataChange.BeginMaintenance(
                        new InstanceKey("db" + i / 2, 3306), "me", "because", now, Optional.empty())));
                outcomes.add(log.propose(new MetadataChange.PutTag(DB1, "last", Integer.toString(i)), "r" + i / 2));
            }
            for (int i = 0; i < 500; i++) {
                assertThat(await(outcomes.get(2 * i)).isDone())
                        .as("maintenance %d", i)
                        .isEqualTo(i % 2 == 0);
                assertThat(await(outcomes.get(2 * i + 1)).isDone()).isTrue();
            }
        });
        withStartedLog(log -> {
            assertThat(log.state().metadata().maintenances()).hasSize(250);
            assertThat(TestTags.of(log.state()).get(DB1)).containsEntry("last", "498");
        });
    }

    @Test
    void actsAsASingleNodeCluster() {
        withStartedLog(log -> {
            assertThat(log.nodeCluster().holdsLeaderLease()).isTrue();
            assertThat(log.nodeCluster().status().role()).isEqualTo("Leader");
            assertThat(log.nodeCluster().readBarrier()).isCompleted();
            assertThat(log.nodeCluster().remove("n1")).isCompletedExceptionally();
        });
    }

    @Test
    void aStoppedLogRefusesProposals() {
        SingleNodeLog stoppedLog =
                withStartedLog(log -> assertThat(log.leadership().isLeader()).isTrue());
        assertThat(stoppedLog.leadership()).isEqualTo(Leadership.NONE);
        assertThatThrownBy(() -> await(stoppedLog.propose(new MetadataChange.EndDowntime(DB1))))
                .isInstanceOf(CompletionException.class)
                .hasCauseInstanceOf(LogUnavailable.class);
    }

    /** JSON input can contain an unpaired surrogate, such as {@code "\\ud800"}. */
    @Test
    void anUnpairedSurrogateDoesNotBreakTheLog() {
        withStartedLog(log -> {
            await(log.propose(new MetadataChange.PutTag(DB1, "half", "\ud800")));
            await(log.propose(new KeyValueChange.PutKeyValues(new TreeMap<>(Map.of("half", "\udc00")))));
            await(log.propose(new MetadataChange.PutTag(DB1, "whole", "1")));
        });
        withStartedLog(log -> {
            assertThat(TestTags.of(log.state()).get(DB1)).containsEntry("whole", "1");
            StateCodec.decodeState(StateCodec.encode(log.state()));
        });
    }

    @Test
    void aFailingListenerStopsNeitherTheLogNorOtherListeners() {
        withStartedLog(log -> {
            List<ReplicatedState> notifiedStates = new CopyOnWriteArrayList<>();
            log.onApplied(state -> {
                throw new IllegalStateException("injected failure");
            });
            log.onApplied(notifiedStates::add);
            for (int i = 0; i < 3; i++) {
                await(log.propose(new MetadataChange.PutTag(DB1, "n", Integer.toString(i))));
            }
            assertThat(notifiedStates).hasSizeGreaterThanOrEqualTo(2);
        });
    }

    private interface LogAction {
        void accept(SingleNodeLog log);
    }

    private SingleNodeLog withStartedLog(LogAction action) {
        ActorTestKit testKit = ActorTestKit.create("log", config());
        SingleNodeLog log = new SingleNodeLog("n1", CLOCK);
        try {
            testKit.spawn(log.behavior());
            await(log.ready());
            action.accept(log);
        } finally {
            testKit.shutdownTestKit();
        }
        return log;
    }

    private Config config() {
        String file = folder.resolve("log.db").toString();
        return ConfigFactory.parseMap(Map.of(
                        "akka.persistence.journal.plugin",
                        "quorate.journal",
                        "akka.persistence.snapshot-store.plugin",
                        "quorate.snapshot-store",
                        "quorate.journal.store.sqlite.file",
                        file,
                        "quorate.snapshot-store.store.sqlite.file",
                        file))
                .withFallback(ConfigFactory.load());
    }

    private static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
    }
}
