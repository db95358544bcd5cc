package io.quorate.app.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class KvAddressesTest {

    private static final String LOCAL_IP = "10.0.0.7";

    @ParameterizedTest(name = "--haddr {0} --raddr {1}")
    @CsvSource({
        "-,               -,               127.0.0.1:11000, 127.0.0.1:12000, 127.0.0.1:11000",
        ":11001,          -,               10.0.0.7:11001, 10.0.0.7:12001, :11001",
        "127.0.0.1:11001, -,               127.0.0.1:11001, 127.0.0.1:12001, 127.0.0.1:11001",
        "localhost:11001, localhost:13001, localhost:11001, localhost:13001, localhost:11001",
        "-,               :12002,          10.0.0.7:11002, 10.0.0.7:12002, :11002",
        "192.0.2.9:8000,  -,               192.0.2.9:8000, 192.0.2.9:9000, 192.0.2.9:8000",
        "10.0.0.7:11001,  10.0.0.7:12001,  10.0.0.7:11001, 10.0.0.7:12001, 10.0.0.7:11001",
    })
    void derivesTheHttpAndRaftAddressesFromEachOther(
            String http, String raft, String expectedHttp, String expectedRaft, String expectedListenAddress) {
        KvAddresses addresses = KvAddresses.of(dashAsEmpty(http), dashAsEmpty(raft), LOCAL_IP);
        assertThat(addresses).isEqualTo(new KvAddresses(expectedHttp, expectedRaft, expectedListenAddress));
        assertThat(addresses.nodeId()).isEqualTo(expectedHttp + "," + expectedRaft);
    }

    @Test
    void refusesAMissingPortOrADerivedPortOutOfRange() {
        assertThatThrownBy(() -> KvAddresses.of(Optional.empty(), Optional.of(":900"), LOCAL_IP))
                .hasMessageContaining("--raddr :900 leaves no port for HTTP")
                .hasMessageContaining("give --haddr too");
        assertThatThrownBy(() -> KvAddresses.of(Optional.of(":65000"), Optional.empty(), LOCAL_IP))
                .hasMessageContaining("--haddr :65000 leaves no port for Raft");
        assertThatThrownBy(() -> KvAddresses.of(Optional.of("host"), Optional.empty(), LOCAL_IP))
                .hasMessageContaining("--haddr is \"host\"; expected host:port");
    }

    @Test
    void refusesTheSameAddressForHttpAndRaft() {
        assertThatThrownBy(() -> KvAddresses.of(Optional.of("a:11001"), Optional.of("a:11001"), LOCAL_IP))
                .hasMessage("--haddr and --raddr both have the port 11001; HTTP and Raft need different ports");
        assertThat(KvAddresses.of(Optional.of("a:11001"), Optional.of("b:11001"), LOCAL_IP)
                        .raft())
                .isEqualTo("b:11001");
    }

    @Test
    void recognizesItsOwnAddressAmongTheJoinAddresses() {
        KvAddresses addresses = KvAddresses.of(Optional.of(":11001"), Optional.empty(), LOCAL_IP);
        assertThat(addresses.isSelf("10.0.0.7:11001", LOCAL_IP)).isTrue();
        assertThat(addresses.isSelf("127.0.0.1:11001", LOCAL_IP)).isTrue();
        assertThat(addresses.isSelf("127.0.0.1:11002", LOCAL_IP)).isFalse();
        assertThat(addresses.isSelf("10.0.0.8:11001", LOCAL_IP)).isFalse();
        assertThat(KvAddresses.withDefaultHost(":11002", LOCAL_IP)).isEqualTo("10.0.0.7:11002");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--rjoin=10.0.0.8:11000", "--iface=lo"})
    void aNodeThatOtherHostsMustReachNeedsAnAddressOption(String option, @TempDir Path folder) throws IOException {
        KvOptions withoutAddress = CommandLine.populateCommand(new KvOptions(), option, "--rdir=" + folder);
        assertThatThrownBy(withoutAddress::requireStatedNetworkAddress).hasMessageContaining("--haddr");

        KvOptions withAddress =
                CommandLine.populateCommand(new KvOptions(), option, "--haddr=:11000", "--rdir=" + folder);
        withAddress.requireStatedNetworkAddress();
        assertThat(withAddress.addresses(LOCAL_IP).listen()).isEqualTo(":11000");
    }

    @Test
    void aJoinAddressWithoutAHostAlsoFindsANodeOnLoopback(@TempDir Path folder) throws IOException {
        KvOptions options =
                CommandLine.populateCommand(new KvOptions(), "--haddr=:11001", "--rjoin=:11000", "--rdir=" + folder);

        assertThat(options.joinAddresses(_ -> true)).contains("127.0.0.1:11000");
    }

    @Test
    void aNodeKeepsTheIdStoredInItsGeneratedConfigurationFile(@TempDir Path folder) throws IOException {
        KvOptions options = CommandLine.populateCommand(
                new KvOptions(), "--haddr=127.0.0.1:11001", "--rmem=false", "--rdir=" + folder);
        assertThat(options.addresses(LOCAL_IP).nodeId()).isEqualTo("127.0.0.1:11001,127.0.0.1:12001");

        Files.writeString(folder.resolve("kv.conf.json"), "{\"NodeId\" : \"10.0.0.7:11001,10.0.0.7:12001\"}");
        assertThat(options.addresses(LOCAL_IP))
                .isEqualTo(new KvAddresses("10.0.0.7:11001", "10.0.0.7:12001", "127.0.0.1:11001"));
    }

    private static Optional<String> dashAsEmpty(String text) {
        return Optional.of(text).filter(value -> !value.equals("-"));
    }
}
