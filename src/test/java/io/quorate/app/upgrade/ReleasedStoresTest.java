package io.quorate.app.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.quorate.app.node.Node;
import io.quorate.app.process.NodeMode;
import io.quorate.config.ConfigEnvironment;
import io.quorate.config.Configuration;
import io.quorate.config.ConfigurationLoader;
import io.quorate.model.ServerStatus;
import io.quorate.sandbox.SandboxServer;
import io.quorate.statemachine.ReplicatedState;
import io.quorate.statemachine.StateCodec;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that this build loads the stores written by earlier releases. Each store holds a snapshot and later log
 * entries. The node runs only the key-value store, so no probe or expiry changes the state.
 */
class ReleasedStoresTest {

    private static final CBORMapper CBOR = new CBORMapper();

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = ".*_SQLITE")
    void loadsTheCompleteStateAndKeepsNewWrites(ReleasedStore store, @TempDir Path folder) throws Exception {
        assertLoadsAndKeepsNewWrites(store, folder, Optional.empty());
    }

    static void assertLoadsAndKeepsNewWrites(ReleasedStore store, Path folder, Optional<SandboxServer> backend)
            throws Exception {

        // Auditing is off, because the audit record of the write below would change the state at an unpredictable time.
        Path noAuditConfigFile = Files.writeString(folder.resolve("no-audit.json"), "{\"AuditToBackendDB\": false}");
        Configuration configuration = new ConfigurationLoader(ConfigEnvironment.ofProcess())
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
