package io.quorate.adapters.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.adapters.kv.etcd.EtcdSettings;
import io.quorate.adapters.kv.etcd.EtcdStore;
import io.quorate.model.Secret;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs against an etcd with authentication enabled. */
class EtcdUsersIT {

    @Test
    void authenticatesWithUserAndPassword(@TempDir Path folder) throws Exception {
        try (EtcdServer server = EtcdServer.start(folder)) {
            enableAuthentication(server);

            try (KeyValueStore store = connect(server, "root", "s3cret")) {
                assertThat(store.write(StoreContract.publication("mysql/master/orders", "db1", 5)))
                        .isEqualTo(new WriteOutcome.Done());
            }
            try (KeyValueStore store = connect(server, "root", "incorrect-password-42")) {
                assertThatThrownBy(() -> store.write(StoreContract.publication("mysql/master/orders", "db2", 6)))
                        .isInstanceOf(StoreException.class)
                        .hasMessageContaining("etcd authentication failed for root")
                        .hasMessageNotContaining("incorrect-password-42");
            }
            try (KeyValueStore store = connect(server, "", "")) {
                assertThatThrownBy(() -> store.write(StoreContract.publication("mysql/master/orders", "db2", 6)))
                        .isInstanceOf(StoreException.class)
                        .hasMessageContaining("etcd refused the request");
            }
        }
    }

    @Test
    void aJwtTokenIsRenewedAfterAUserIsAdded(@TempDir Path folder) throws Exception {
        try (EtcdServer server = EtcdServer.startWithJwt(folder);
                KeyValueStore store = connect(server, "root", "s3cret")) {
            enableAuthentication(server);
            store.write(StoreContract.publication("mysql/master/orders", "db1", 5));
            String token = server.call(
                            "/v3/auth/authenticate", "{\"name\":\"root\",\"password\":\"s3cret\"}", Optional.empty())
                    .path("token")
                    .asText();
            server.call("/v3/auth/user/add", "{\"name\":\"app\",\"password\":\"x\"}", Optional.of(token));

            assertThat(store.write(StoreContract.publication("mysql/master/orders", "db2", 6)))
                    .isEqualTo(new WriteOutcome.Done());
        }
    }

    private static KeyValueStore connect(EtcdServer server, String user, String password) {
        return new EtcdStore(new EtcdSettings(List.of(server.uri()), user, Secret.of(password), Optional.empty()));
    }

    static void enableAuthentication(EtcdServer server) throws IOException, StoreException {
        server.call("/v3/auth/user/add", "{\"name\":\"root\",\"password\":\"s3cret\"}", Optional.empty());
        server.call("/v3/auth/role/add", "{\"name\":\"root\"}", Optional.empty());
        server.call("/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}", Optional.empty());
        server.call("/v3/auth/enable", "{}", Optional.empty());
    }
}
