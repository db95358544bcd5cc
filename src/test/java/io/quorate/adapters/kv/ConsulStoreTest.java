package io.quorate.adapters.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.quorate.adapters.kv.consul.ConsulSettings;
import io.quorate.adapters.kv.consul.ConsulStore;
import io.quorate.model.Secret;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs against {@link FakeConsul}. */
class ConsulStoreTest extends StoreContract {

    @SuppressWarnings("NullAway.Init") // set before each test
    private FakeConsul consul;

    @BeforeEach
    void start() throws IOException {
        consul = new FakeConsul("valid-token", "dc1", "dc2", "dc3");
    }

    @AfterEach
    void stop() {
        consul.close();
    }

    @Override
    KeyValueStore connect() {
        return connect("valid-token", false);
    }

    private KeyValueStore connect(String token, boolean isCrossDataCenter) {
        return new ConsulStore(new ConsulSettings(consul.uri(), Secret.of(token), isCrossDataCenter, Optional.empty()));
    }

    @Override
    Optional<String> read(String key) {
        return consul.value("dc1", key);
    }

    @Override
    void write(String key, String value) {
        consul.put("dc1", key, value);
    }

    @Test
    void staleWriteIsSupersededIfTheKeyChangesAfterItWasRead() throws Exception {
        try (KeyValueStore oldLeader = connect();
                KeyValueStore newLeader = connect()) {
            oldLeader.write(publication("mysql/master/orders", "db1", 5));
            consul.beforeNextTransaction(() -> writeUnchecked(newLeader, publication("mysql/master/orders", "db1", 8)));

            assertThat(oldLeader.write(publication("mysql/master/orders", "db2", 6)))
                    .isInstanceOf(WriteOutcome.Superseded.class);
        }
        assertThat(read("mysql/master/orders")).contains("db1:3306");
        assertThat(read("mysql/master/orders/revision")).contains("a1b2c3d4:8");
    }

    @Test
    void staleWriteIsSupersededIfANewerLeaderCreatesTheKeyFirst() throws Exception {
        try (KeyValueStore oldLeader = connect();
                KeyValueStore newLeader = connect()) {
            consul.beforeNextTransaction(() -> writeUnchecked(newLeader, publication("mysql/master/orders", "db2", 8)));

            assertThat(oldLeader.write(publication("mysql/master/orders", "db1", 6)))
                    .isInstanceOf(WriteOutcome.Superseded.class);
        }
        assertThat(read("mysql/master/orders")).contains("db2:3306");
    }

    @Test
    void writesToEveryDataCenter() throws Exception {
        try (Publisher publisher = crossDataCenterPublisher()) {
            publisher.publish(List.of(publication("mysql/master/orders", "db1", 5)));
            assertThat(publisher.awaitWritten(Duration.ofSeconds(60))).isTrue();
        }
        assertThat(consul.value("dc1", "mysql/master/orders")).contains("db1:3306");
        assertThat(consul.value("dc2", "mysql/master/orders")).contains("db1:3306");
        assertThat(consul.value("dc3", "mysql/master/orders/revision")).contains("a1b2c3d4:5");
    }

    @Test
    void aFailingDataCenterHasItsOwnBacklog() throws Exception {
        consul.failDataCenter("dc2");
        List<Publication> publications = IntStream.rangeClosed(1, 20)
                .mapToObj(i -> publication("mysql/master/c" + i, "db1", i))
                .toList();
        try (Publisher publisher = crossDataCenterPublisher()) {
            publisher.publish(publications);

            Awaitility.await()
                    .atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThat(publisher.health())
                            .filteredOn(health -> health.pending() > 0)
                            .extracting(
                                    StoreHealth::store,
                                    StoreHealth::pending,
                                    health -> health.error().isPresent())
                            .containsExactly(tuple("Consul dc2", 20, true)));
            for (Publication publication : publications) {
                assertThat(consul.value("dc1", publication.baseKey())).contains("db1:3306");
                assertThat(consul.value("dc3", publication.baseKey())).contains("db1:3306");
            }

            consul.failDataCenter("");
            assertThat(publisher.awaitWritten(Duration.ofSeconds(60))).isTrue();
        }
        assertThat(publications)
                .allSatisfy(publication ->
                        assertThat(consul.value("dc2", publication.baseKey())).contains("db1:3306"));
    }

    private Publisher crossDataCenterPublisher() {
        Publisher.Listener noOpListener = new Publisher.Listener() {
            @Override
            public void onWritten(
                    String store, Publication publication, WriteOutcome writeOutcome, Duration duration) {}

            @Override
            public void onFailed(String store, Publication publication, String reason, boolean isFirstFailure) {}
        };
        return Publisher.start(List.of(connect("valid-token", true)), noOpListener, InstantSource.system());
    }

    @Test
    void reportsAWrongTokenWithoutRevealingIt() {
        try (KeyValueStore store = connect("incorrect-token-42", false)) {
            assertThatThrownBy(() -> store.write(publication("mysql/master/orders", "db1", 5)))
                    .isInstanceOf(StoreException.class)
                    .hasMessageContaining("status 403")
                    .hasMessageNotContaining("incorrect-token-42");
        }
    }

    @Test
    void stripsALeadingSlashFromKeys() throws Exception {
        try (KeyValueStore store = connect()) {
            store.write(publication("/orders", "db1", 5));
            assertThat(store.write(publication("/orders", "db1", 5))).isEqualTo(new WriteOutcome.Unchanged());
        }
        assertThat(read("orders/hostname")).contains("db1");
    }

    private static void writeUnchecked(KeyValueStore store, Publication publication) {
        try {
            store.write(publication);
        } catch (StoreException e) {
            throw new AssertionError(e);
        }
    }
}
