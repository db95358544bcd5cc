package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.settings.Features;
import io.quorate.config.keys.ProcessKeys;
import io.quorate.config.keys.TopologyKeys;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LiveConfigurationTest {

    private final ConfigFiles files;
    private final LiveConfiguration liveConfiguration;
    private String configText = "{\"MySQLTopologyUser\": \"a\", \"ListenAddress\": \":1\"}";
    private int changeCount;

    LiveConfigurationTest(@TempDir Path directory) {
        files = new ConfigFiles(directory);
        liveConfiguration = new LiveConfiguration(
                files.loadValid(configText), () -> files.loadText(configText), Features.configEnvironment());
        liveConfiguration.onChange(() -> changeCount++);
    }

    @Test
    void reloadRecomputesDerivedValuesFromReloadableKeysOnly() {
        Supplier<String> user =
                liveConfiguration.derive(configuration -> configuration.get(TopologyKeys.MYSQL_TOPOLOGY_USER) + " at "
                        + configuration.get(ProcessKeys.LISTEN_ADDRESS));
        configText = "{\"MySQLTopologyUser\": \"b\", \"ListenAddress\": \":2\"}";
        liveConfiguration.reload(Optional.empty());

        assertThat(user.get()).isEqualTo("b at :1");
        assertThat(liveConfiguration.current().get(TopologyKeys.MYSQL_TOPOLOGY_USER))
                .isEqualTo("b");
        assertThat(changeCount).isEqualTo(1);
    }

    @Test
    void noticesFilesThatNoLongerLoadWithoutAReload() {
        String valid = configText;
        for (String broken : List.of(
                "{",
                "{\"MySQLTopologyPassword\": \"${file:/no/such/file}\"}",
                "{\"MySQLTopologySSLCAFile\": \"/no/such/file\"}")) {
            configText = broken;
            liveConfiguration.checkFiles();
            assertThat(liveConfiguration.areFilesRejected()).as(broken).isTrue();

            configText = valid;
            liveConfiguration.checkFiles();
            assertThat(liveConfiguration.areFilesRejected()).isFalse();
        }
        assertThat(changeCount).isZero();
    }

    @Test
    void reloadingAnInvalidFileChangesNothing() {
        Supplier<String> user =
                liveConfiguration.derive(configuration -> configuration.get(TopologyKeys.MYSQL_TOPOLOGY_USER));
        configText = "{\"MySQLTopologyUser\": 5}";

        assertThat(liveConfiguration.reload(Optional.empty())).isInstanceOf(Reconfiguration.Refused.class);
        assertThat(user.get()).isEqualTo("a");
        assertThat(changeCount).isZero();
    }

    /** Deriving a value can fail, for example if a webhook's CA file is missing. A reload is all or nothing. */
    @Test
    void reloadIsRefusedIfAnyDerivedValueCannotBeComputed() {
        Supplier<String> user =
                liveConfiguration.derive(configuration -> configuration.get(TopologyKeys.MYSQL_TOPOLOGY_USER));
        Supplier<String> failingDerivedValue = liveConfiguration.derive(configuration -> {
            if (configuration.get(TopologyKeys.MYSQL_TOPOLOGY_USER).equals("b")) {
                throw new IllegalArgumentException("user b does not exist");
            }
            return "fine";
        });
        configText = "{\"MySQLTopologyUser\": \"b\"}";
        Reconfiguration outcome = liveConfiguration.reload(Optional.empty());

        assertThat(((Reconfiguration.Refused) outcome).findings())
                .extracting(Finding::toString)
                .containsExactly("error: user b does not exist");
        assertThat(user.get()).isEqualTo("a");
        assertThat(failingDerivedValue.get()).isEqualTo("fine");
        assertThat(liveConfiguration.current().get(TopologyKeys.MYSQL_TOPOLOGY_USER))
                .isEqualTo("a");
    }

    /** A file that the configuration refers to, such as a certificate, may have changed. */
    @Test
    void reloadRecomputesDerivedValuesEvenIfTheConfigurationIsUnchanged() {
        Supplier<Object> derivedValue = liveConfiguration.derive(configuration -> new Object());
        Object valueBeforeReload = derivedValue.get();
        liveConfiguration.reload(Optional.empty());

        assertThat(derivedValue.get()).isNotSameAs(valueBeforeReload);
        assertThat(changeCount).isEqualTo(1);
    }
}
