package io.quorate.adapters.mysql.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.sql.Row;
import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaFinderTest {

    private final ReplicaFinder finder = new ReplicaFinder(host -> host, 3306);

    private static List<Row> replicaList(String... hostsAndPorts) {
        return Stream.of(hostsAndPorts)
                .map(text -> text.split("/", -1))
                .map(parts -> Row.of("Host", parts[0], "Port", parts[1]))
                .toList();
    }

    private static List<Row> dumpThreads(String... clients) {
        return Stream.of(clients).map(client -> Row.of("host", client)).toList();
    }

    private static InstanceKey key(String host, int port) {
        return new InstanceKey(host, port);
    }

    @Test
    void usesTheReplicaListWhenEveryEntryHasAHost() {
        assertThat(finder.find(
                        replicaList("db2/3306", "db2/3307"),
                        true,
                        dumpThreads("10.0.0.2:50001", "10.0.0.2:50002", "10.0.0.9:1")))
                .containsExactly(key("db2", 3306), key("db2", 3307));
    }

    @Test
    void combinesADumpThreadsHostWithTheListedPort() {
        assertThat(finder.find(
                        replicaList("10.0.0.2/3306", "/3310"), true, dumpThreads("10.0.0.2:50001", "10.0.0.3:50002")))
                .containsExactly(key("10.0.0.2", 3306), key("10.0.0.3", 3310));
    }

    @Test
    void assumesTheSourcePortWhenTheReplicaListIsAmbiguous() {
        assertThat(finder.find(replicaList("/3310", "/3311"), true, dumpThreads("10.0.0.2:50001", "10.0.0.3:50002")))
                .containsExactly(key("10.0.0.2", 3306), key("10.0.0.3", 3306));
        assertThat(finder.find(replicaList("/0"), true, dumpThreads("10.0.0.2:50001")))
                .containsExactly(key("10.0.0.2", 3306));
    }

    @Test
    void usesDumpThreadsWhenTheReplicaListCannotBeRead() {
        assertThat(finder.find(
                        List.of(),
                        /* wasListRead= */ false,
                        dumpThreads("db2:50001", "[fe80::1]:50002", "fe80::2:50003")))
                .containsExactly(key("db2", 3306), key("fe80::1", 3306), key("fe80::2", 3306));
    }

    @Test
    void ignoresBinlogReadersThatAreNotReplicas() {
        assertThat(finder.find(replicaList(), true, dumpThreads("backup:50001")))
                .isEmpty();
    }

    @Test
    void aCdcReaderDoesNotHideAReplicaWithoutReportHost() {
        assertThat(finder.find(replicaList("cdc/3306", "/3310"), true, dumpThreads("cdc:1", "db3:1")))
                .contains(key("db3", 3310));
        assertThat(finder.find(replicaList("cdc/0", "/3310"), true, dumpThreads("cdc:1", "db3:1")))
                .contains(key("db3", 3310));
    }

    @ParameterizedTest
    @CsvSource({
        "db2:50001,         db2",
        "10.0.0.2:50001,    10.0.0.2",
        "fe80::1:50001,     fe80::1",
        "[fe80::1]:50001,   fe80::1",
        "localhost,         localhost",
    })
    void extractsTheHostFromAClientAddress(String client, String host) {
        assertThat(ReplicaFinder.host(client)).isEqualTo(host);
    }
}
