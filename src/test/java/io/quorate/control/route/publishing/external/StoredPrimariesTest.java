package io.quorate.control.route.publishing.external;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.kv.Publication;
import io.quorate.adapters.kv.Stamp;
import io.quorate.consensus.statemachine.KeyValueChange.PutKeyValues;
import io.quorate.consensus.statemachine.KeyValueChange.WriteKeyValues;
import io.quorate.consensus.statemachine.KeyValues;
import io.quorate.consensus.statemachine.ReplicatedState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class StoredPrimariesTest {

    private static final StoredPrimaries PRIMARIES = new StoredPrimaries("mysql/master/");

    private ReplicatedState state = ReplicatedState.EMPTY;

    @Test
    void theKeysOfAClusterFormOnePublicationWithTheRevisionOfTheLatestWrite() {
        put(Map.of(StoredPrimaries.STORE_ID_KEY, "abcd"));
        put(Map.of("other", "x"));
        put(pairsForPrimary("orders", "db1"));
        put(Map.of("mysql/master/orders/ipv4", "10.0.0.1"));

        assertThat(PRIMARIES.all(store())).singleElement().satisfies(publication -> {
            assertThat(publication.baseKey()).isEqualTo("mysql/master/orders");
            assertThat(publication.pairs())
                    .hasSize(4)
                    .containsEntry("mysql/master/orders", "db1:3306")
                    .containsEntry("mysql/master/orders/ipv4", "10.0.0.1");
            assertThat(publication.stamp()).isEqualTo(new Stamp("abcd", 4));
            assertThat(publication.absentKeys()).containsExactly("mysql/master/orders/ipv6");
        });
    }

    @Test
    void listsOnlyPublicationsWrittenAfterTheGivenRevision() {
        put(Map.of(StoredPrimaries.STORE_ID_KEY, "abcd"));
        put(pairsForPrimary("orders", "db1"));
        long earlierRevision = store().revision();
        put(pairsForPrimary("users", "db9"));
        put(Map.of("other", "x"));

        assertThat(PRIMARIES.changedSince(earlierRevision, store()))
                .extracting(Publication::baseKey)
                .containsExactly("mysql/master/users");
        assertThat(PRIMARIES.changedSince(store().revision(), store())).isEmpty();
    }

    @Test
    void publishesNothingUntilTheStoreHasAnId() {
        put(pairsForPrimary("orders", "db1"));
        assertThat(PRIMARIES.all(store())).isEmpty();
        long earlierRevision = store().revision();

        put(Map.of(StoredPrimaries.STORE_ID_KEY, "abcd"));

        assertThat(PRIMARIES.changedSince(earlierRevision, store())).hasSize(1);
    }

    @Test
    void aClusterNameMayContainAPortNumberOrEndWithSlashPort() {
        put(Map.of(StoredPrimaries.STORE_ID_KEY, "abcd"));
        put(Map.of("mysql/master/db1.example.com:3306", "db1.example.com:3306", "mysql/master/odd/port", "db7:3306"));

        assertThat(PRIMARIES.all(store()))
                .extracting(Publication::baseKey)
                .containsExactly("mysql/master/db1.example.com:3306", "mysql/master/odd/port");
    }

    @Test
    void deletedPrimaryIsNotPublished() {
        put(Map.of(StoredPrimaries.STORE_ID_KEY, "abcd"));
        put(pairsForPrimary("orders", "db1"));
        state = new WriteKeyValues(List.of(), new TreeMap<>(), new TreeSet<>(List.of("mysql/master/orders")))
                .applyTo(state)
                .state();

        assertThat(PRIMARIES.all(store())).extracting(Publication::baseKey).doesNotContain("mysql/master/orders");
    }

    private static Map<String, String> pairsForPrimary(String alias, String host) {
        String base = "mysql/master/" + alias;
        return Map.of(base, host + ":3306", base + "/hostname", host, base + "/port", "3306");
    }

    private void put(Map<String, String> pairs) {
        state = new PutKeyValues(new TreeMap<>(pairs)).applyTo(state).state();
    }

    private KeyValues store() {
        return state.keyValues();
    }
}
