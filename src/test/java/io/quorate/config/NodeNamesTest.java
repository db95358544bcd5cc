package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.settings.Features;
import io.quorate.app.settings.RaftSettingsMapper;
import io.quorate.config.Finding.Severity;
import io.quorate.config.keys.RaftKeys;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeNamesTest {

    private final Map<String, String> addressesByHost = new HashMap<>(Map.of(
            "a", "10.0.0.1",
            "a.example", "10.0.0.1",
            "a.example.", "10.0.0.1",
            "b", "10.0.0.2 fd00::2",
            "c", "10.0.0.3",
            "two", "10.0.0.8 10.0.0.9",
            "six", "fd00::1",
            "debian", "127.0.1.1",
            "localhost", "127.0.0.1"));
    private final List<String> lookedUpHosts = new ArrayList<>();

    @TempDir
    private Path folder;

    private ConfigEnvironment configEnvironment() {
        return new ConfigEnvironment(
                folder,
                folder,
                Map.of(),
                host -> {
                    lookedUpHosts.add(host);
                    if (!addressesByHost.containsKey(host)) {
                        return CompletableFuture.failedFuture(new UnknownHostException(host));
                    }
                    return CompletableFuture.<List<InetAddress>>completedFuture(Stream.of(
                                    addressesByHost.get(host).split(" "))
                            .map(literal ->
                                    new NodeAddress(literal, 0).ipLiteral().orElseThrow())
                            .toList());
                },
                Features.RULES);
    }

    /** @param extraKeys additional JSON entries, with backticks in place of double quotes */
    private Configuration load(String raftBind, String raftNodes, String extraKeys) throws IOException {
        Path file = Files.writeString(
                folder.resolve("a.json"),
                "{%s`RaftEnabled`: true, `RaftDataDir`: `%s`, `RaftBind`: `%s`, `RaftNodes`: [`%s`]}"
                        .formatted(
                                extraKeys.isEmpty() ? "" : extraKeys + ",",
                                folder,
                                raftBind,
                                raftNodes.replace(" ", "`,`"))
                        .replace('`', '"'));
        LoadResult result = new ConfigurationLoader(configEnvironment()).load(file);
        return result.configuration().orElseThrow(() -> new AssertionError(result.findings()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            10.0.0.1   | a b c            | ''             | 10.0.0.1:10008 10.0.0.2:10008 10.0.0.3:10008
            10.0.0.1:2 | a:1 a:2 10.0.0.3 | ''             | 10.0.0.1:1 10.0.0.1:2 10.0.0.3:10008
            10.0.0.1:1 | x@a:1 y@b:1 z@c:1| `NodeId`: `x`  | x@10.0.0.1:1 y@10.0.0.2:1 z@10.0.0.3:1
            127.0.0.1  | localhost        | ''             | 127.0.0.1:10008
            """)
    void hostNamesInRaftNodesAreResolvedWhenRaftBindIsAnIpAddress(
            String raftBind, String raftNodes, String extraKeys, String expected) throws IOException {
        Configuration configuration = load(raftBind, raftNodes, extraKeys);

        assertThat(configuration.get(RaftKeys.RAFT_NODES)).containsExactly(expected.split(" "));
        assertThat(RaftSettingsMapper.settings(configuration).nodes())
                .anyMatch(peer -> peer.id().text().equals(configuration.get(RaftKeys.NODE_ID)));
        assertThat(NodeNames.checkAtStartup(configuration, configEnvironment())).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a         | 10.0.0.1 b c         | RaftAdvertise | "10.0.0.1:10008"
            a         | a.example b c        | RaftAdvertise | "a.example:10008"
            a.example | a.example. b c       | RaftAdvertise | "a.example.:10008"
            [fd00::1] | six b c              | RaftAdvertise | "six:10008"
            [fd00::1] | [fd00:0:0::1] b c    | RaftAdvertise | "[fd00:0:0::1]:10008"
            10.0.0.1  | a b unknown          | RaftAdvertise | [unknown:10008]
            10.0.0.1  | a b two              | RaftAdvertise | [two:10008]
            10.0.0.1  | a a.example b        | RaftNodes     | [a:10008, a.example:10008]
            10.0.0.1  | unknown other third  | RaftNodes     | 10.0.0.1:10008
            debian    | debian b c           | RaftBind      | 127.0.1.1
            """)
    void unusableNodeAddressIsAnErrorAtFirstStartAndAWarningLater(
            String raftBind, String raftNodes, String key, String expectedInMessage) throws IOException {
        Configuration configuration = load(raftBind, raftNodes, "");

        assertThat(configuration.get(RaftKeys.RAFT_NODES)).containsExactly(raftNodes.split(" "));
        assertThat(NodeNames.checkAtStartup(configuration, configEnvironment()))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.isError()).isTrue();
                    assertThat(finding.key()).contains(key);
                    assertThat(finding.toString()).contains(expectedInMessage);
                });

        Files.createFile(RaftSettingsMapper.dataDirectory(configuration)
                .resolve("raft-" + RaftSettingsMapper.settings(configuration).logName() + ".marker"));
        assertThat(NodeNames.checkAtStartup(configuration, configEnvironment()))
                .extracting(Finding::severity)
                .containsExactly(Severity.WARNING);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a         | a b unknown              | ''
            10.0.0.4  | a b unknown              | ''
            10.0.0.1:7| a b c                    | ''
            10.0.0.1  | a b c                    | `RaftAdvertise`: `a`
            localhost | localhost debian:1 unknown | ''
            0.0.0.0   | debian b c               | `RaftAdvertise`: `debian`
            10.0.0.1  | a b c                    | `RaftJoin`: [`b:3000`]
            """)
    void usableNodeListsAreAcceptedUnchanged(String raftBind, String raftNodes, String extraKeys) throws IOException {
        Configuration configuration = load(raftBind, raftNodes, extraKeys);

        assertThat(configuration.get(RaftKeys.RAFT_NODES)).containsExactly(raftNodes.split(" "));
        assertThat(NodeNames.checkAtStartup(configuration, configEnvironment())).noneMatch(Finding::isError);
    }

    @Test
    void keepsHostNamesWithTlsBecauseCertificatesAreCheckedAgainstThem() throws IOException {
        Configuration configuration = load(
                "10.0.0.1",
                "a b c",
                "`RaftTLSEnabled`: true, `SSLCertFile`: `c`, `SSLPrivateKeyFile`: `k`, `SSLCAFile`: `ca`");

        assertThat(configuration.get(RaftKeys.RAFT_NODES)).containsExactly("a", "b", "c");
        assertThat(NodeNames.checkAtStartup(configuration, configEnvironment()))
                .singleElement()
                .matches(Finding::isError);
    }

    @Test
    void theNodeIdDoesNotDependOnDns() throws IOException {
        String id = load("10.0.0.1", "a b c", "").get(RaftKeys.NODE_ID);
        addressesByHost.clear();

        assertThat(load("10.0.0.1", "a b c", "").get(RaftKeys.NODE_ID)).isEqualTo(id);
    }

    @Test
    void needsNoLookupWhenTheListContainsTheBindAddress() throws IOException {
        load("a", "a b c", "");
        load("10.0.0.1", "10.0.0.1 b c", "");

        assertThat(lookedUpHosts).isEmpty();
    }
}
