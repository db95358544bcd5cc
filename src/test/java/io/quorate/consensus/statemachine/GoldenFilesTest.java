package io.quorate.consensus.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.quorate.model.RecoveryRecord;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Stored data must stay readable forever. The golden files record the encoding of every change type: add lines to them,
 * but never edit an existing line.
 */
class GoldenFilesTest {

    private static final CBORMapper CBOR = new CBORMapper();
    private static final ObjectMapper JSON = new ObjectMapper();

    private static List<String> readGoldenFile(String name) throws IOException {
        try (InputStream in = GoldenFilesTest.class.getResourceAsStream("/golden/" + name)) {
            assertThat(in).as("golden/%s is on the class path", name).isNotNull();
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        }
    }

    /** Prints CBOR as JSON and any other encoding as hexadecimal. */
    private static String toText(byte[] encoded) throws IOException {
        return encoded[0] > 0 && encoded[0] < 0x20
                ? HexFormat.of().formatHex(encoded)
                : JSON.writeValueAsString(CBOR.readTree(encoded));
    }

    private static byte[] toBytes(String text) throws IOException {
        return text.startsWith("{")
                ? CBOR.writeValueAsBytes(JSON.readTree(text))
                : HexFormat.of().parseHex(text);
    }

    @Test
    void everyChangeEncodesAsInTheGoldenFile() throws IOException {
        List<String> currentEncodings = new ArrayList<>();
        for (Change change : StateCodecTest.examples()) {
            currentEncodings.add(toText(StateCodec.encode(change, Formats.V1)));
        }
        assertThat(currentEncodings).isEqualTo(readGoldenFile("changes.txt"));
    }

    /** Covers the current encoding and an older encoding, in which recoveries recorded no losses or failed hooks. */
    @ParameterizedTest
    @ValueSource(strings = {"changes.txt", "changes-before-losses.txt"})
    void everyGoldenChangeDecodes(String file) throws IOException {
        List<Change> decoded = new ArrayList<>();
        for (String line : readGoldenFile(file)) {
            decoded.add(StateCodec.decodeChange(toBytes(line)));
        }
        assertThat(decoded).isEqualTo(StateCodecTest.examples().subList(0, decoded.size()));
    }

    @Test
    void theStateEncodesToAndDecodesFromTheGoldenFile() throws IOException {
        ReplicatedState state = ReplicatedState.EMPTY;
        for (Change change : StateCodecTest.examples()) {
            state = change.applyTo(state).state();
        }
        String line = readGoldenFile("state.txt").get(0);
        assertThat(toText(StateCodec.encode(state))).isEqualTo(line);
        assertThat(StateCodec.decodeState(toBytes(line))).isEqualTo(state);
    }

    @Test
    void recoveriesStoredWithoutThePendingHooksFieldHaveNoPendingHooks() throws IOException {
        ReplicatedState state = StateCodec.decodeState(
                toBytes(readGoldenFile("state-before-owed-hooks.txt").get(0)));
        assertThat(state.recoveries().recoveries()).isNotEmpty().noneMatch(RecoveryRecord::hasPendingHooks);
    }

    @Test
    void readsAStateStoredWithoutAuditAndTopologyHistory() throws IOException {
        ReplicatedState state = StateCodec.decodeState(
                toBytes(readGoldenFile("state-before-owed-hooks.txt").get(0)));
        assertThat(state.registrations().pools()).isNotEmpty();
        assertThat(state.audits()).isEqualTo(AuditHistory.EMPTY);
        assertThat(state.topologies()).isEqualTo(TopologyHistory.EMPTY);
    }

    @Test
    void readsAStateStoredWithoutClusterIds() throws IOException {
        ReplicatedState state = StateCodec.decodeState(
                toBytes(readGoldenFile("state-before-clusters.txt").get(0)));
        assertThat(state.operations().entries()).isNotEmpty();
        assertThat(state.clusters()).isEqualTo(ClusterRegistry.EMPTY);
    }

    @Test
    void readsAClusterStoredWithoutADowntimeField() throws IOException {
        ReplicatedState state = StateCodec.decodeState(
                toBytes(readGoldenFile("state-before-cluster-downtimes.txt").get(0)));
        assertThat(state.clusters().findByName("db3:3306"))
                .hasValueSatisfying(entry -> assertThat(entry.downtime()).isEmpty());
    }

    @Test
    void readsAStateStoredByTheFirstVersion() throws IOException {
        ReplicatedState state =
                StateCodec.decodeState(toBytes(readGoldenFile("first-state.txt").get(0)));
        assertThat(state.keyValues().get("mysql/master/orders")).contains("db2:3306");
        assertThat(state.keyValues().version("mysql/master/orders")).isEqualTo(1);
        assertThat(state.registrations()).isEqualTo(Registrations.EMPTY);
        assertThat(state.audits()).isEqualTo(AuditHistory.EMPTY);
        assertThat(state.fleet().known()).hasSize(1);
    }
}
