package io.quorate.consensus.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.quorate.consensus.raft.actor.AkkaSettings;
import io.quorate.consensus.raft.actor.RaftNode;
import io.quorate.consensus.raft.actor.RaftNodeSettings;
import io.quorate.consensus.raft.actor.RaftNodeSettingsFixtures;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.Formats;
import io.quorate.consensus.statemachine.History;
import io.quorate.consensus.statemachine.HousekeepingChange;
import io.quorate.consensus.statemachine.KeyValueChange;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.demo.sandbox.FreePort;
import io.quorate.model.RecoveryStep;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each Raft member advertises its data format version and store quota. These limit the changes a node may propose. */
class MixedVersionsTest {

    private static final Change FORMAT_1_CHANGE = new RecoveryChange.SetRecoveriesDisabled(true);

    private static final Change FORMAT_2_CHANGE =
            new HousekeepingChange.TrimHistory(History.AUDITS, Instant.EPOCH, Instant.EPOCH);

    @TempDir
    private Path folder;

    private final int port = FreePort.allocate();
    private RaftLog log;
    private ActorSystem<Void> system;

    @BeforeEach
    void start() throws IOException {
        RaftNodeSettings settings = RaftNodeSettingsFixtures.defaults("127.0.0.1", port, List.of("127.0.0.1:" + port))
                .withVersion("0.1.0");
        log = new RaftLog(settings, StoreQuota.configured(1));
        system = spawn(log.behavior(), settings);
        CompletableFuture<Void> elected = new CompletableFuture<>();
        log.onLeadership(leadership -> {
            if (leadership.isLeader()) {
                elected.complete(null);
            }
        });
        await(log.ready());
        if (!log.leadership().isLeader()) {
            await(elected);
        }
    }

    private ActorSystem<Void> spawn(Behavior<Void> node, RaftNodeSettings settings) {
        String file = folder.resolve(settings.bindPort() + ".db").toString();
        Config config = ConfigFactory.parseMap(Map.of(
                        "quorate.journal.store.sqlite.file", file, "quorate.snapshot-store.store.sqlite.file", file))
                .withFallback(AkkaSettings.of(settings))
                .withFallback(ConfigFactory.load());
        return ActorSystem.create(
                Behaviors.setup(context -> {
                    context.spawn(node, RaftNode.NAME);
                    return Behaviors.empty();
                }),
                AkkaSettings.SYSTEM,
                config);
    }

    @AfterEach
    void stop() throws Exception {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().get(30, TimeUnit.SECONDS);
    }

    private static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "6", "7"})
    void aStoppedMemberKeepsTheClusterAtTheMinimumFormat(String advertisedFormat) {
        Map<String, String> labels =
                advertisedFormat.isEmpty() ? Map.of() : Map.of(Capabilities.FORMAT_LABEL, advertisedFormat);
        await(log.add("old", "127.0.0.1:" + FreePort.allocate(), labels));

        assertThat(await(log.propose(FORMAT_2_CHANGE))).matches(Outcome::isDone);
        assertThat(log.state().format()).isEqualTo(Formats.MINIMUM);
        assertThatThrownBy(() -> await(log.propose(new HousekeepingChange.ActivateFormat(Formats.CURRENT))))
                .hasCauseInstanceOf(LogUnavailable.class);

        await(log.remove("old"));

        assertThat(log.supports(Formats.CURRENT)).isTrue();
    }

    @Test
    void aRunningOutdatedMemberGetsNoEntriesFromThisNodeOrThroughAnother() {
        int oldPort = FreePort.allocate();
        String oldAddress = "127.0.0.1:" + oldPort;
        RaftNodeSettings settings = RaftNodeSettingsFixtures.defaults(
                        "127.0.0.1", oldPort, List.of("127.0.0.1:" + port, oldAddress))
                .withCapabilities(Map.of(Capabilities.FORMAT_LABEL, "6"));
        RaftNode<ReplicatedState> old = new RaftNode<>(settings, new ReplicatedStateMachine());
        await(log.add(oldAddress, oldAddress, Map.of()));
        ActorSystem<Void> oldSystem = spawn(old.behavior(), settings);
        try {
            await(log.add("previous", "127.0.0.1:" + FreePort.allocate(), Map.of(Capabilities.FORMAT_LABEL, "7")));
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> log.refusedPeers().contains(settings.node()));
            assertThatThrownBy(() -> await(log.propose(FORMAT_1_CHANGE)))
                    .hasCauseInstanceOf(LogUnavailable.class)
                    .hasMessageContainingAll(oldAddress, Formats.UPGRADE_REMEDY);

            await(log.remove("previous"));

            assertThat(await(log.propose(FORMAT_1_CHANGE))).matches(Outcome::isDone);
            assertThat(log.state().format()).isEqualTo(Formats.MINIMUM);
            await(old.ready());
            assertThat(old.raftState().orElseThrow().log().lastIndex()).isZero();
        } finally {
            oldSystem.terminate();
            await(oldSystem.getWhenTerminated());
        }
    }

    @Test
    void addingAMemberKeepsTheActiveFormatButAppliesItsSmallerQuota() {
        await(log.propose(FORMAT_1_CHANGE));
        await(log.add("new", "127.0.0.1:" + FreePort.allocate(), Map.of(Capabilities.QUOTA_LABEL, "100")));
        Change keyWrite = new KeyValueChange.PutKeyValues(new TreeMap<>(Map.of("k", "v")));

        assertThat(await(log.propose(FORMAT_2_CHANGE))).matches(Outcome::isDone);
        assertThatThrownBy(() -> await(log.proposeForClient(keyWrite, Optional.empty())))
                .hasCauseInstanceOf(ChangeRejected.class);
        assertThat(await(log.propose(keyWrite))).matches(Outcome::isDone);
    }

    @Test
    void format2TrimsAHistoryThatExceedsItsByteLimit() {
        CompletableFuture<ReplicatedState> trimmedState = new CompletableFuture<>();
        log.onApplied(state -> {
            if (state.recoveries().nextId() > 20 && state.recoveries().steps().size() <= 16) {
                trimmedState.complete(state);
            }
        });

        for (int i = 1; i <= 20; i++) {
            await(log.propose(new RecoveryChange.RecordSteps(
                    "u", List.of(new RecoveryChange.RecordSteps.Step(Instant.ofEpochSecond(i), "x".repeat(500_000))))));
        }

        assertThat(await(trimmedState).recoveries().steps())
                .extracting(RecoveryStep::id)
                .startsWith(5L)
                .endsWith(20L);
    }
}
