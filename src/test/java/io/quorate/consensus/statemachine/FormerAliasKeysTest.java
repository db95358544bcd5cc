package io.quorate.consensus.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Topologies;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class FormerAliasKeysTest {

    private static final String PREFIX = "mysql/master/";

    private ReplicatedState state = ReplicatedState.EMPTY;

    private void apply(Change change) {
        state = change.applyTo(state).state();
    }

    private void registerCluster(String id, String primary, String alias) {
        apply(new ClusterChange.RegisterCluster(
                primary + ":3306", id, alias, new TreeSet<>(List.of(Topologies.key(primary)))));
    }

    private List<String> formerAliasKeys() {
        return FormerAliasKeys.find(state, PREFIX, "db1:3306", "shop");
    }

    @Test
    void findsOtherKeysThatPointToThePrimary() {
        apply(new KeyValueChange.PutKeyValues(new TreeMap<>(Map.of(
                PREFIX + "shop",
                "db1:3306",
                PREFIX + "shop/hostname",
                "db1",
                PREFIX + "store",
                "db1:3306",
                PREFIX + "db1:3306",
                "db1:3306",
                PREFIX + "bank",
                "db9:3306",
                "elsewhere/store",
                "db1:3306"))));
        assertThat(formerAliasKeys()).containsExactly(PREFIX + "db1:3306", PREFIX + "store");
    }

    @Test
    void skipsAnAliasThatAnotherClusterNowOwns() {
        registerCluster("c1", "db1", "shop");
        registerCluster("c2", "db9", "store");
        apply(new KeyValueChange.PutKeyValues(new TreeMap<>(Map.of(PREFIX + "store", "db1:3306"))));
        assertThat(formerAliasKeys()).isEmpty();
    }
}
