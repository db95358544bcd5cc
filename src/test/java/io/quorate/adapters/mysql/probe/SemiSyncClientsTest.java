package io.quorate.adapters.mysql.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.sql.Row;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SemiSyncClientsTest {

    @Test
    void twoThreadsOfOneReplicaAreOneClient() {
        assertThat(SemiSyncClients.count(3, threads("a", "b", "a"))).isEqualTo(2);
    }

    @Test
    void everyClientWithoutAUuidCounts() {
        assertThat(SemiSyncClients.count(3, threads("a", "", ""))).isEqualTo(3);
    }

    @Test
    void anIncompleteListOfThreadsChangesNothing() {
        assertThat(SemiSyncClients.count(3, threads("a", "a"))).isEqualTo(3);
    }

    @Test
    void aNewThreadThatTheServerDoesNotCountYetHidesNoOtherClient() {
        assertThat(SemiSyncClients.count(2, threads("a", "a", "b"))).isEqualTo(2);
    }

    @Test
    void theThreadsAreReadOnlyAfterARiseOrARepeat() {
        SemiSyncClients clients = new SemiSyncClients();
        assertThat(clients.mayIncludeRepeats(results(1))).isFalse();
        assertThat(clients.mayIncludeRepeats(results(2))).isTrue();

        clients.remember(results(2, "a", "a"));
        assertThat(clients.mayIncludeRepeats(results(2))).isTrue();

        clients.remember(results(2, "a", "b"));
        assertThat(clients.mayIncludeRepeats(results(2))).isFalse();
    }

    private static Map<ProbeQuery, List<Row>> results(int reportedCount, String... uuids) {
        Row status = Row.of("variable_name", "Rpl_semi_sync_source_clients", "value", String.valueOf(reportedCount));
        return Map.of(ProbeQuery.SEMI_SYNC_STATUS, List.of(status), ProbeQuery.SEMI_SYNC_CLIENTS, threads(uuids));
    }

    private static List<Row> threads(String... uuids) {
        return Stream.of(uuids).map(uuid -> Row.of("uuid", uuid)).toList();
    }
}
