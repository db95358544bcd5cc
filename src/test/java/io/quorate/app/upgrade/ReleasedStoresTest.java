package io.quorate.app.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.http.javadsl.model.HttpRequest;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.quorate.app.node.Node;
import io.quorate.app.process.NodeMode;
import io.quorate.app.settings.Features;
import io.quorate.config.Configuration;
import io.quorate.config.ConfigurationLoader;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.StateCodec;
import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.http.SampleUsers;
import io.quorate.http.TestNode;
import io.quorate.model.InstanceKey;
import io.quorate.model.PromotionRule;
import io.quorate.model.ServerStatus;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobState;
import io.quorate.service.backup.Backup;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that this build loads the stores written by earlier releases. Each store holds a snapshot and later log
 * entries. The node runs only the key-value store, so no probe or expiry changes the state.
 */
class ReleasedStoresTest {

    private static final CBORMapper CBOR = new CBORMapper();

    /** The magic text, the log format, the time and the size of the key-value store. */
    private static final int BACKUP_HEADER_BYTES = 16 + Integer.BYTES + 2 * Long.BYTES;

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = ".*_SQLITE")
    void loadsTheCompleteStateAndKeepsNewWrites(ReleasedStore store, @TempDir Path folder) throws Exception {
        assertLoadsAndKeepsNewWrites(store, folder, Optional.empty());
    }

    static Stream<Path> backups() {
        return Stream.of(ReleasedStore.values()).flatMap(store -> store.backup().stream());
    }

    @ParameterizedTest
    @MethodSource("backups")
    void readsAllOfTheBackup(Path backup) throws IOException {
        ReplicatedState state;
        try (InputStream in = Files.newInputStream(backup)) {
            state = Backup.read(in).state();
        }

        assertFencesAndPolicy(state);
        assertWorkInProgress(state);
        try (InputStream in = new GZIPInputStream(Files.newInputStream(backup))) {
            in.skipNBytes(BACKUP_HEADER_BYTES);
            assertThat(decodeState(StateCodec.encode(state))).isEqualTo(decodeState(in.readAllBytes()));
        }
    }

    static void assertLoadsAndKeepsNewWrites(ReleasedStore store, Path folder, Optional<SandboxServer> backend)
            throws Exception {

        // Auditing is off, because the audit record of the write below would change the state at an unpredictable time.
        Path noAuditConfigFile = Files.writeString(folder.resolve("no-audit.json"), "{\"AuditToBackendDB\": false}");
        Configuration configuration = new ConfigurationLoader(Features.configEnvironment())
                .load(List.of(store.configure(folder, backend), noAuditConfigFile))
                .configuration()
                .orElseThrow();
        JsonNode releasedState = extractArchive(store, folder.resolve("data"), backend);
        assertThat(releasedState.at("/recoveries/recoveries")).isNotEmpty();
        JsonNode stateAfterWrite;
        try (Node node = Node.start(configuration, NodeMode.KEY_VALUE_ONLY)) {
            awaitState(node, releasedState);
            if (!store.isOfFirstRelease()) {
                assertFencesAndPolicy(node.readModel().state());
            }
            if (store.isLossless()) {
                assertOldProofIsKeptButIgnored(node.readModel().state());
            }
            if (store.hasWorkInProgress()) {
                assertWorkInProgress(node.readModel().state());
                assertUsableThroughTheApi(
                        node.readModel().state(),
                        Files.readAllLines(folder.resolve("data/" + ReleasedStore.TOKENS_FILE)));
            }
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(
                            () -> ReleasedStore.send(node.awaitAddress(), "POST", "/hraftd/key", "{\"new\": \"1\"}"));
            stateAfterWrite = stateOf(node);
        }
        try (Node node = Node.start(configuration, NodeMode.KEY_VALUE_ONLY)) {
            awaitState(node, stateAfterWrite);
            assertThat(node.readModel().state().keyValues().get("new")).contains("1");
        }
    }

    /** One fenced primary and one policy setting come from the snapshot; the others come from later log entries. */
    private static void assertFencesAndPolicy(ReplicatedState state) {
        assertThat(state.recoveries().serverStatuses().all())
                .filteredOn(status -> status.role() == ServerStatus.Role.PRIMARY)
                .extracting(ServerStatus::state)
                .containsExactly(ServerStatus.State.FENCE_PENDING, ServerStatus.State.FENCE_PENDING);
        assertThat(state.clusters().byName().values())
                .anySatisfy(cluster -> assertThat(cluster.settings())
                        .isEqualTo(Map.of("recoverPrimary", "true", "neverPromote", "^backup")));
    }

    private static void assertOldProofIsKeptButIgnored(ReplicatedState state) {
        assertThat(TestTags.of(state).values())
                .anySatisfy(tags -> assertThat(tags.get(ReservedTags.OBSOLETE)).contains(";gtids:"));
        assertThat(state.metadata().losslessEnds()).isEmpty();
    }

    /** One job and one rule come from the snapshot; the others and the copy come from later log entries. */
    private static void assertWorkInProgress(ReplicatedState state) {
        assertThat(state.jobRegistry().jobs())
                .extracting(Job::state)
                .containsExactly(JobState.CANCELLED, JobState.STOPPED);
        assertThat(state.metadata().permanentRules().values())
                .containsExactlyInAnyOrder(PromotionRule.PREFER, PromotionRule.PREFER_NOT);
        assertThat(TestTags.of(state).entrySet())
                .filteredOn(server -> server.getValue().containsKey(PendingCopy.TAG))
                .singleElement()
                .satisfies(server -> {
                    PendingCopy copy = TestTags.entryIn(server.getValue(), PendingCopy.class)
                            .orElseThrow();
                    assertThat(copy.phase()).isIn(PendingCopy.Phase.HOOKS, PendingCopy.Phase.RETRYING);
                    assertThat(copy.request().options().mayErase()).isTrue();
                    assertThat(copy.request().options().maxBandwidth()).isEqualTo(7);
                    assertThat(state.metadata().permanentRules()).containsEntry(copy.donor(), PromotionRule.PREFER_NOT);
                });
    }

    /**
     * Serves the state from a {@link TestNode}. A real node would probe the recorded addresses, which other servers may
     * have now, and by its clock the tokens would expire one day. One token comes from the snapshot.
     */
    private static void assertUsableThroughTheApi(ReplicatedState state, List<String> tokens) {
        InstanceKey recipient = TestTags.of(state).entrySet().stream()
                .filter(server -> server.getValue().containsKey(PendingCopy.TAG))
                .findFirst()
                .orElseThrow()
                .getKey();
        try (TestNode node = new TestNode(SampleUsers.DEFAULT.settings())) {
            node.log.install(state);
            assertThat(tokens).hasSize(2).allSatisfy(token -> {
                assertThat(send(node, HttpRequest.GET("/api/v2/jobs"), token)
                                .json()
                                .path("items"))
                        .extracting(job -> job.path("state").asText())
                        .containsExactly("stopped", "cancelled");
                String forged = token.replaceFirst("[0-9a-f]{64}$", "0".repeat(64));
                assertThat(send(node, HttpRequest.GET("/api/v2/jobs"), forged).status())
                        .isEqualTo(401);
            });
            JsonNode copy = send(node, HttpRequest.GET("/api/v2/instances/" + recipient + "/copy"), tokens.get(0))
                    .json();
            assertThat(copy.at("/copy/phase").asText()).as("%s", copy).isIn("hooks", "retrying");
            JsonNode job = send(node, HttpRequest.POST("/api/v2/jobs/2/cancel"), tokens.get(0))
                    .json();
            assertThat(job.path("state").asText()).as("%s", job).isEqualTo("cancelling");
        }
    }

    private static TestNode.Response send(TestNode node, HttpRequest request, String token) {
        return node.send(request.addHeader(SampleUsers.bearer(token)));
    }

    private static JsonNode extractArchive(ReleasedStore store, Path dataDirectory, Optional<SandboxServer> backend)
            throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(store.archive())) {
            for (Path entry : StoreRecorder.listFiles(zip.getPath("/"))) {
                Files.copy(entry, dataDirectory.resolve(entry.getFileName().toString()));
            }
        }
        if (store.isMysql()) {
            backend.orElseThrow()
                    .execute(Files.readAllLines(dataDirectory.resolve(ReleasedStore.DUMP_FILE))
                            .toArray(String[]::new));
        }
        return decodeState(Files.readAllBytes(dataDirectory.resolve(ReleasedStore.STATE_FILE)));
    }

    private static void awaitState(Node node, JsonNode expected) {
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(stateOf(node)).isEqualTo(expected));
    }

    private static JsonNode stateOf(Node node) throws IOException {
        return decodeState(StateCodec.encode(node.readModel().state()));
    }

    /** Omits {@code activatedFormat}, which a node upgrades automatically. */
    private static JsonNode decodeState(byte[] state) throws IOException {
        return ((ObjectNode) CBOR.readTree(state)).without("activatedFormat");
    }
}
