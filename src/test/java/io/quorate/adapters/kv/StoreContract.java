package io.quorate.adapters.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.TestSeed;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/** The behavior required of every store. Each test uses its own base key, so the tests can share a server. */
abstract class StoreContract {

    /** Identifies a sequence of revision numbers. Revisions are comparable only within one series. */
    private static final String REVISION_SERIES_ID = "a1b2c3d4";

    private static final int WRITER_COUNT = 8;

    /** Opens a separate connection, as another node would. */
    abstract KeyValueStore connect() throws Exception;

    /** Reads a key directly from the server. Returns empty if the key is absent. */
    abstract Optional<String> read(String key) throws Exception;

    /** Writes a key directly, without a revision stamp. */
    abstract void write(String key, String value) throws Exception;

    @Test
    void writesAllKeysAndTheRevision() throws Exception {
        try (KeyValueStore store = connect()) {
            assertThat(store.write(publication("mysql/master/whole", "db1", 7))).isEqualTo(new WriteOutcome.Done());
        }

        assertThat(read("mysql/master/whole")).contains("db1:3306");
        assertThat(read("mysql/master/whole/hostname")).contains("db1");
        assertThat(read("mysql/master/whole/port")).contains("3306");
        assertThat(read("mysql/master/whole/ipv4")).contains("10.0.0.1");
        assertThat(read("mysql/master/whole/ipv6")).contains("");
        assertThat(read("mysql/master/whole/revision")).contains(REVISION_SERIES_ID + ":7");
    }

    @Test
    void skipsAnUnchangedPublication() throws Exception {
        try (KeyValueStore store = connect()) {
            store.write(publication("mysql/master/again", "db1", 7));

            assertThat(store.write(publication("mysql/master/again", "db1", 7)))
                    .isEqualTo(new WriteOutcome.Unchanged());
        }
    }

    @Test
    void restoresAKeyThatWasChangedExternally() throws Exception {
        try (KeyValueStore store = connect()) {
            store.write(publication("mysql/master/restored", "db1", 7));
            write("mysql/master/restored", "elsewhere:3306");

            assertThat(store.write(publication("mysql/master/restored", "db1", 7)))
                    .isEqualTo(new WriteOutcome.Done());
        }
        assertThat(read("mysql/master/restored")).contains("db1:3306");
    }

    @Test
    void overwritesAKeyWithoutARevision() throws Exception {
        write("mysql/master/old", "db0:3306");
        try (KeyValueStore store = connect()) {
            assertThat(store.write(publication("mysql/master/old", "db1", 1))).isEqualTo(new WriteOutcome.Done());
        }
        assertThat(read("mysql/master/old")).contains("db1:3306");
    }

    @Test
    void newerPublicationReplacesAllKeys() throws Exception {
        try (KeyValueStore store = connect()) {
            store.write(publication("mysql/master/newer", "db1", 7));
            SortedMap<String, String> fewerKeys = new TreeMap<>(Map.of(
                    "mysql/master/newer", "db2:3306",
                    "mysql/master/newer/hostname", "db2",
                    "mysql/master/newer/port", "3306"));

            assertThat(store.write(new Publication("mysql/master/newer", fewerKeys, new Stamp(REVISION_SERIES_ID, 9))))
                    .isEqualTo(new WriteOutcome.Done());
        }
        assertThat(read("mysql/master/newer")).contains("db2:3306");
        assertThat(read("mysql/master/newer/ipv4"))
                .as("the former primary's address is deleted")
                .isEmpty();
        assertThat(read("mysql/master/newer/revision")).contains(REVISION_SERIES_ID + ":9");
    }

    @Test
    void lateWriteByAnOldLeaderIsSuperseded() throws Exception {
        try (KeyValueStore oldLeader = connect();
                KeyValueStore newLeader = connect()) {
            oldLeader.write(publication("mysql/master/late", "db1", 5));
            newLeader.write(publication("mysql/master/late", "db2", 8));

            assertThat(oldLeader.write(publication("mysql/master/late", "db3", 6)))
                    .isEqualTo(new WriteOutcome.Superseded(new Stamp(REVISION_SERIES_ID, 8)));
        }
        assertThat(read("mysql/master/late")).contains("db2:3306");
        assertThat(read("mysql/master/late/hostname")).contains("db2");
    }

    @Test
    void newerRevisionOfTheSamePrimarySupersedesOlderWrites() throws Exception {
        try (KeyValueStore store = connect()) {
            store.write(publication("mysql/master/same", "db1", 5));

            assertThat(store.write(publication("mysql/master/same", "db1", 8))).isEqualTo(new WriteOutcome.Done());
            assertThat(store.write(publication("mysql/master/same", "db2", 6)))
                    .isInstanceOf(WriteOutcome.Superseded.class);
        }
        assertThat(read("mysql/master/same")).contains("db1:3306");
    }

    @Test
    void newSeriesOverwritesAHigherRevisionOfTheOldSeries() throws Exception {
        try (KeyValueStore store = connect()) {
            store.write(publication("mysql/master/series", "db1", 500));
            Publication publicationOfNewSeries = new Publication(
                    "mysql/master/series", keyValuePairs("mysql/master/series", "db2"), new Stamp("ffff0000", 1));

            assertThat(store.write(publicationOfNewSeries)).isEqualTo(new WriteOutcome.Done());
        }
        assertThat(read("mysql/master/series")).contains("db2:3306");
    }

    @Test
    void clustersWithACommonNamePrefixAreIndependent() throws Exception {
        try (KeyValueStore store = connect()) {
            store.write(publication("mysql/master/alike", "db1", 5));
            store.write(publication("mysql/master/alike2", "db9", 6));

            assertThat(store.write(publication("mysql/master/alike", "db2", 7))).isEqualTo(new WriteOutcome.Done());
        }
        assertThat(read("mysql/master/alike2")).contains("db9:3306");
        assertThat(read("mysql/master/alike2/ipv4")).contains("10.0.0.1");
    }

    @Test
    void keysMayContainSpacesAndColons() throws Exception {
        try (KeyValueStore store = connect()) {
            store.write(publication("mysql/master/db host.example.com:3306", "db1", 5));
        }
        assertThat(read("mysql/master/db host.example.com:3306")).contains("db1:3306");
    }

    @Test
    void newestRevisionWinsAmongConcurrentWriters() throws Exception {
        long seed = TestSeed.get();
        Random random = new Random(seed);
        ExecutorService threads = Executors.newFixedThreadPool(WRITER_COUNT);
        List<KeyValueStore> stores = new ArrayList<>();
        try {
            for (int i = 0; i < WRITER_COUNT; i++) {
                stores.add(connect());
            }
            for (int round = 0; round < 10; round++) {
                String baseKey = "mysql/master/race" + round;
                List<Callable<WriteOutcome>> writes = new ArrayList<>();
                for (int i = 0; i < WRITER_COUNT; i++) {
                    KeyValueStore store = stores.get(i);
                    // Only two primaries, so that values recur and comparing values alone would not detect a conflict.
                    Publication publication = publication(baseKey, i % 2 == 0 ? "db1" : "db2", i + 1);
                    writes.add(() -> store.write(publication));
                }
                Collections.shuffle(writes, random);
                for (Future<WriteOutcome> write : threads.invokeAll(writes)) {
                    write.get();
                }
                assertThat(read(baseKey)).as("seed %d round %d", seed, round).contains("db2:3306");
                assertThat(read(baseKey + "/hostname")).contains("db2");
                assertThat(read(baseKey + "/revision")).contains(REVISION_SERIES_ID + ":" + WRITER_COUNT);
            }
        } finally {
            threads.shutdownNow();
            stores.forEach(KeyValueStore::close);
        }
    }

    static Publication publication(String baseKey, String host, long revision) {
        return new Publication(baseKey, keyValuePairs(baseKey, host), new Stamp(REVISION_SERIES_ID, revision));
    }

    private static SortedMap<String, String> keyValuePairs(String baseKey, String host) {
        return new TreeMap<>(Map.of(
                baseKey,
                host + ":3306",
                baseKey + "/hostname",
                host,
                baseKey + "/port",
                "3306",
                baseKey + "/ipv4",
                "10.0.0.1",
                baseKey + "/ipv6",
                ""));
    }
}
