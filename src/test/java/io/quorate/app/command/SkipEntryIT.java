package io.quorate.app.command;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import io.quorate.app.settings.Features;
import io.quorate.app.settings.JournalSettingsMapper;
import io.quorate.app.settings.RaftSettingsMapper;
import io.quorate.config.Configuration;
import io.quorate.config.ConfigurationLoader;
import io.quorate.consensus.log.RaftLog;
import io.quorate.consensus.log.StoreQuota;
import io.quorate.consensus.raft.actor.AkkaSettings;
import io.quorate.consensus.raft.actor.RaftNode;
import io.quorate.consensus.raft.actor.RaftNodeSettings;
import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.DurableState;
import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.log.Write;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.Formats;
import io.quorate.consensus.statemachine.HousekeepingChange;
import io.quorate.consensus.statemachine.KeyValueChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.StateCodec;
import io.quorate.demo.sandbox.FreePort;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** {@code quorate raft skip-entry} on a real journal. */
class SkipEntryIT {

    @TempDir
    private Path folder;

    private Path configurationFile;
    private Configuration configuration;

    @BeforeEach
    void createJournalWithSnapshot() throws IOException {
        configurationFile = folder.resolve("node.json");
        new ObjectMapper()
                .writeValue(
                        configurationFile.toFile(),
                        Map.of(
                                "BackendDB",
                                "sqlite",
                                "SQLite3DataFile",
                                folder.resolve("quorate.db").toString(),
                                "RaftEnabled",
                                true,
                                "RaftDataDir",
                                folder.toString(),
                                "RaftBind",
                                "127.0.0.1:" + FreePort.allocate()));
        configuration = new ConfigurationLoader(Features.configEnvironment())
                .load(configurationFile)
                .configuration()
                .orElseThrow();
        withRunningLog(log -> whenLeader(log)
                .thenCompose(isLeader -> log.propose(put("before")))
                .thenCompose(ignored -> log.takeSnapshot()));
    }

    @Test
    void skipsAnUnreadableEntryAndKeepsTheOtherEntries() {
        long unreadableIndex = append("nonsense".getBytes(StandardCharsets.UTF_8));
        long readableIndex = append(StateCodec.encode(put("after")));
        assertThat(withRunningLog(RaftLog::failed)).contains(Long.toString(unreadableIndex), "skip-entry");

        assertThat(runSkipEntry()).isEqualTo(2);
        assertThat(runSkipEntry("--index=" + readableIndex)).isEqualTo(2);
        assertThat(runSkipEntry("--index=" + unreadableIndex)).isZero();

        ReplicatedState state = withRunningLog(log ->
                whenLeader(log).thenCompose(isLeader -> log.propose(put("new"))).thenApply(ignored -> log.state()));
        assertThat(state.keyValues().pairs()).containsOnlyKeys("before", "after", "new");
    }

    @Test
    void anEntryOfANewerFormatIsNotSkipped() {
        long newerFormatIndex = append(StateCodec.encode(new HousekeepingChange.ActivateFormat(Formats.CURRENT + 1)));

        assertThat(runSkipEntry("--index=" + newerFormatIndex)).isEqualTo(1);
        try (StoppedNode node = StoppedNode.open(configuration)) {
            assertThat(UnreadableEntry.find(node.durableState(), node.snapshot()))
                    .get()
                    .matches(UnreadableEntry::needsUpgrade);
        }
    }

    private static Change put(String key) {
        return new KeyValueChange.PutKeyValues(new TreeMap<>(Map.of(key, "1")));
    }

    private int runSkipEntry(String... options) {
        return new CommandLine(new RaftCommand())
                .execute(Stream.concat(
                                Stream.of("skip-entry", "--config", configurationFile.toString()), Stream.of(options))
                        .toArray(String[]::new));
    }

    private long append(byte[] change) {
        // A leading zero marks a command for the state machine.
        Bytes data = Bytes.wrap(
                ByteBuffer.allocate(1 + change.length).put((byte) 0).put(change).array());
        try (StoppedNode node = StoppedNode.open(configuration)) {
            DurableState durableState = node.durableState();
            long index = durableState.log().lastIndex() + 1;
            node.write(List.of(new Write.Splice(
                    index,
                    List.of(new Entry(
                            index,
                            durableState.term(),
                            durableState.lastStampMillis(),
                            new Entry.Command(Optional.empty(), data))))));
            return index;
        }
    }

    private static CompletionStage<Boolean> whenLeader(RaftLog log) {
        CompletableFuture<Boolean> becameLeader = new CompletableFuture<>();
        log.onLeadership(leadership -> {
            if (leadership.isLeader()) {
                becameLeader.complete(true);
            }
        });
        return becameLeader;
    }

    private <T> T withRunningLog(Function<RaftLog, CompletionStage<T>> action) {
        RaftNodeSettings settings = RaftSettingsMapper.settings(configuration);
        RaftLog log = new RaftLog(settings, StoreQuota.configured(0));
        CompletableFuture<T> result = action.apply(log).toCompletableFuture();
        ActorSystem<Void> system = ActorSystem.create(
                Behaviors.setup(context -> {
                    context.spawn(log.behavior(), RaftNode.NAME);
                    return Behaviors.empty();
                }),
                AkkaSettings.SYSTEM,
                JournalSettingsMapper.config(configuration)
                        .withFallback(AkkaSettings.of(settings))
                        .withFallback(ConfigFactory.load()));
        try {
            return result.orTimeout(60, TimeUnit.SECONDS).join();
        } finally {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }
}
