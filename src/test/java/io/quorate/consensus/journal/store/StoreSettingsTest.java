package io.quorate.consensus.journal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StoreSettingsTest {

    private static final String URL = "jdbc:mysql://db.example:3306/quorate";

    private static Config referenceConfig() {
        return ConfigFactory.defaultReference().getConfig("quorate.journal.store");
    }

    private static StoreSettings settingsWith(String... keysAndValues) {
        Config config = referenceConfig();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            config = ConfigFactory.parseMap(Map.of(keysAndValues[i], keysAndValues[i + 1]))
                    .withFallback(config);
        }
        return StoreSettings.from(config);
    }

    @Test
    void theDefaultStoreIsAnSqliteFile() {
        StoreSettings settings = StoreSettings.from(referenceConfig());
        assertThat(settings.kind()).isEqualTo(StoreSettings.Kind.SQLITE);
        assertThat(settings.sqlite().file()).isAbsolute().hasFileName("quorate-log.db");
    }

    @Test
    void everyKeyInReferenceConfIsRead() {
        for (var entry : referenceConfig().entrySet()) {
            Config configWithoutKey = referenceConfig().withoutPath(entry.getKey());
            String key = entry.getKey().substring(entry.getKey().lastIndexOf('.') + 1);
            assertThatThrownBy(() -> StoreSettings.from(configWithoutKey))
                    .as("%s is in reference.conf but StoreSettings does not read it", entry.getKey())
                    .hasMessageFindingMatch("for key '(\\w+\\.)*" + key + "'");
        }
    }

    @Test
    void journalAndSnapshotStoreShareADatabaseByDefault() {
        Config snapshotStoreConfig = ConfigFactory.defaultReference().getConfig("quorate.snapshot-store.store");
        assertThat(StoreSettings.from(snapshotStoreConfig)).isEqualTo(StoreSettings.from(referenceConfig()));
    }

    @Test
    void theSnapshotStoreInheritsTheJournalsDatabaseFile() {
        Config rootConfig =
                ConfigFactory.load(ConfigFactory.parseString("quorate.journal.store.sqlite.file = /x/y.db"));
        assertThat(StoreSettings.from(rootConfig.getConfig("quorate.snapshot-store.store"))
                        .sqlite()
                        .file())
                .hasToString("/x/y.db");
    }

    @Test
    void theThreadPoolIsLargeEnoughForTheWriterAndAllReaders() {
        int threads =
                ConfigFactory.defaultReference().getInt("quorate.journal-io.thread-pool-executor.fixed-pool-size");
        assertThat(threads).isGreaterThan(StoreSettings.from(referenceConfig()).readConnections());
    }

    @Test
    void theErrorForAnInvalidValueNamesItsKey() {
        assertThatThrownBy(() -> settingsWith("kind", "oracle"))
                .hasMessageContainingAll("store.kind", "oracle", "sqlite or mysql");
        assertThatThrownBy(() -> settingsWith("read-connections", "0"))
                .hasMessageContainingAll("read-connections", "at least 1");
        assertThatThrownBy(() -> settingsWith("sqlite.busy-timeout", "0s")).hasMessageContaining("sqlite.busy-timeout");
        assertThatThrownBy(() -> settingsWith("mysql.lock-wait-timeout", "200ms"))
                .hasMessageContaining("lock-wait-timeout");
        assertThatThrownBy(() -> settingsWith("kind", "mysql", "mysql.url", URL))
                .hasMessageContaining("store.mysql.user");
    }

    @Test
    void aMysqlUrlMustNameOneServerAndContainNoPassword() {
        assertThat(MysqlUrl.parse(URL + "?sslMode=REQUIRED").schema()).isEqualTo("quorate");
        assertThat(MysqlUrl.parse("jdbc:mysql://[::1]:3306/q").authority()).isEqualTo("[::1]:3306");
        for (String invalidUrl : new String[] {
            "",
            "jdbc:mysql://db.example:3306",
            "jdbc:mysql:loadbalance://a,b/q",
            "jdbc:mysql://a:1,b:2/q",
            "jdbc:mysql://address=(host=a)/q",
            "jdbc:mysql://root:topsecret@a/q",
            URL + "?password=topsecret",
            URL + "?useSSL=true&autoReconnect=true",
            "jdbc:postgresql://a/q"
        }) {
            assertThatThrownBy(() -> MysqlUrl.parse(invalidUrl))
                    .as(invalidUrl)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("store.mysql.url")
                    .hasMessageNotContaining("topsecret");
        }
    }

    @Test
    void thePasswordIsNeverPrinted() {
        StoreSettings settings =
                settingsWith("kind", "mysql", "mysql.url", URL, "mysql.user", "quorate", "mysql.password", "topsecret");
        assertThat(settings.mysql().password().text()).isEqualTo("topsecret");
        assertThat(settings.toString()).contains("quorate").doesNotContain("topsecret");
    }
}
