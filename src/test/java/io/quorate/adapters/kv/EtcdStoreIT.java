package io.quorate.adapters.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.adapters.kv.etcd.EtcdSettings;
import io.quorate.adapters.kv.etcd.EtcdStore;
import io.quorate.model.Secret;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs against a real etcd. */
class EtcdStoreIT extends StoreContract {

    private static final URI UNREACHABLE = URI.create("http://127.0.0.1:1");

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static EtcdServer server;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        server = EtcdServer.start(folder);
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (server != null) {
            server.close();
        }
    }

    @Override
    KeyValueStore connect() {
        return connect(server.uri());
    }

    private static KeyValueStore connect(URI... members) {
        return new EtcdStore(new EtcdSettings(List.of(members), "", Secret.NONE, Optional.empty()));
    }

    @Override
    Optional<String> read(String key) throws Exception {
        JsonNode entries = server.call("/v3/kv/range", "{\"key\":\"" + base64(key) + "\"}", Optional.empty())
                .path("kvs");
        return entries.isEmpty()
                ? Optional.empty()
                : Optional.of(new String(
                        Base64.getDecoder().decode(entries.get(0).path("value").asText("")), StandardCharsets.UTF_8));
    }

    @Override
    void write(String key, String value) throws Exception {
        server.call(
                "/v3/kv/put",
                "{\"key\":\"" + base64(key) + "\",\"value\":\"" + base64(value) + "\"}",
                Optional.empty());
    }

    @Test
    void oldLeadersWriteIsSupersededIfANewLeaderWritesBetweenItsReadAndWrite() throws Exception {
        KeyValueStore newLeader = connect();
        try (InterceptingProxy proxy = new InterceptingProxy(server.uri());
                KeyValueStore oldLeader = connect(proxy.uri())) {
            oldLeader.write(publication("mysql/master/between", "db1", 5));
            proxy.beforeRequest(body -> body.contains("compare"), () -> {
                newLeader.write(publication("mysql/master/between", "db1", 8));
            });

            assertThat(oldLeader.write(publication("mysql/master/between", "db2", 6)))
                    .isInstanceOf(WriteOutcome.Superseded.class);
        }
        assertThat(read("mysql/master/between")).contains("db1:3306");
        assertThat(read("mysql/master/between/revision")).contains("a1b2c3d4:8");
    }

    @Test
    void triesTheNextMemberWhenOneIsUnreachable() throws Exception {
        try (KeyValueStore store = connect(UNREACHABLE, server.uri())) {
            assertThat(store.write(publication("mysql/master/other", "db1", 5))).isEqualTo(new WriteOutcome.Done());
        }
        assertThat(read("mysql/master/other")).contains("db1:3306");
    }

    @Test
    void reportsAnUnreachableServer() {
        try (KeyValueStore store = connect(UNREACHABLE)) {
            assertThatThrownBy(() -> store.write(publication("mysql/master/nobody", "db1", 5)))
                    .isInstanceOf(StoreException.class)
                    .hasMessageContaining("127.0.0.1:1 is unreachable");
        }
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
