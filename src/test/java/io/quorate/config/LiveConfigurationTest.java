package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.settings.ProcessKeys;
import io.quorate.settings.TopologyKeys;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LiveConfigurationTest {

    private final ConfigFiles files;
    private final LiveConfiguration live;
    private String configText = "{\"MySQLTopologyUser\": \"a\", \"ListenAddress\": \":1\"}";
    private int changeCount;

    LiveConfigurationTest(@TempDir Path directory) {
        files = new ConfigFiles(directory);
        live = new LiveConfiguration(files.loadValid(configText), () -> files.loadText(configText));
        live.onChange(() -> changeCount++);
    }

    @Test
    void reloadRebuildsPartsFromReloadableKeysOnly() {
        Supplier<String> user =
                live.part(c -> c.get(TopologyKeys.MYSQL_TOPOLOGY_USER) + " at " + c.get(ProcessKeys.LISTEN_ADDRESS));
        configText = "{\"MySQLTopologyUser\": \"b\", \"ListenAddress\": \":2\"}";
        live.reload(Optional.empty());

        assertThat(user.get()).isEqualTo("b at :1");
        assertThat(live.current().get(TopologyKeys.MYSQL_TOPOLOGY_USER)).isEqualTo("b");
        assertThat(changeCount).isEqualTo(1);
    }

    @Test
    void aBadFileChangesNothing() {
        Supplier<String> user = live.part(c -> c.get(TopologyKeys.MYSQL_TOPOLOGY_USER));
        configText = "{\"MySQLTopologyUser\": 5}";

        assertThat(live.reload(Optional.empty())).isInstanceOf(Reconfiguration.Refused.class);
        assertThat(user.get()).isEqualTo("a");
        assertThat(changeCount).isZero();
    }

    /** Deriving a value can fail, for example if a webhook's CA file is missing. A reload is all or nothing. */
    @Test
    void partThatFailsToBuildRejectsTheWholeReload() {
        Supplier<String> user = live.part(c -> c.get(TopologyKeys.MYSQL_TOPOLOGY_USER));
        Supplier<String> failingPart = live.part(c -> {
            if (c.get(TopologyKeys.MYSQL_TOPOLOGY_USER).equals("b")) {
                throw new IllegalArgumentException("b is nobody");
            }
            return "fine";
        });
        configText = "{\"MySQLTopologyUser\": \"b\"}";
        Reconfiguration outcome = live.reload(Optional.empty());

        assertThat(((Reconfiguration.Refused) outcome).findings())
                .extracting(Finding::toString)
                .containsExactly("error: b is nobody");
        assertThat(user.get()).isEqualTo("a");
        assertThat(failingPart.get()).isEqualTo("fine");
        assertThat(live.current().get(TopologyKeys.MYSQL_TOPOLOGY_USER)).isEqualTo("a");
    }

    /** A file that the configuration refers to, such as a certificate, may have changed. */
    @Test
    void reloadRebuildsPartsEvenIfTheConfigurationIsUnchanged() {
        Supplier<Object> part = live.part(c -> new Object());
        Object before = part.get();
        live.reload(Optional.empty());

        assertThat(part.get()).isNotSameAs(before);
        assertThat(changeCount).isEqualTo(1);
    }
}
