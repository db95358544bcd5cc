package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.config.keys.ClassificationKeys;
import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.config.keys.HttpSecurityKeys;
import io.quorate.config.keys.ProcessKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.TopologyKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConfigurationTest {

    private final Configuration defaults = Configuration.defaults();

    @Test
    void valuesHaveTheTypeOfTheirKey() {
        assertThat(defaults.get(TopologyKeys.MYSQL_TOPOLOGY_USE_MIXED_TLS)).isTrue();
        assertThat(defaults.get(TopologyKeys.DEFAULT_INSTANCE_PORT)).isEqualTo(3306);
        assertThat(defaults.get(DiscoveryKeys.DEAD_INSTANCE_POLL_SECONDS_MULTIPLY_FACTOR))
                .isEqualTo(1.0);
        assertThat(defaults.duration(TopologyKeys.PING_INTERVAL_MILLISECONDS)).isEqualTo(Duration.ofMillis(100));
        assertThat(defaults.duration(DiscoveryKeys.UNSEEN_INSTANCE_FORGET_HOURS))
                .isEqualTo(Duration.ofDays(10));
        assertThat(defaults.get(RecoveryKeys.FAILURE_AGREEMENT)).isEqualTo("leader");
        assertThat(defaults.optionalText(ProcessKeys.WEB_MESSAGE)).isEmpty();
        assertThat(defaults.get(HttpSecurityKeys.POWER_AUTH_USERS)).isEqualTo(List.of("*"));
        assertThat(defaults.pattern(ClassificationKeys.DATA_CENTER_PATTERN)).isEmpty();
        assertThat(defaults.patterns(RecoveryKeys.PROMOTION_IGNORE_HOSTNAME_FILTERS))
                .isEmpty();
        assertThat(defaults.get(ClassificationKeys.CLUSTER_NAME_TO_ALIAS)).isEmpty();
        assertThat(defaults.get(TopologyKeys.MYSQL_TOPOLOGY_PASSWORD).isEmpty()).isTrue();
        assertThat(defaults.isExplicitlySet(ProcessKeys.DEBUG)).isFalse();
    }

    @Test
    void aKeyWithoutATimeUnitCannotBeReadAsADuration() {
        assertThatIllegalArgumentException().isThrownBy(() -> defaults.duration(TopologyKeys.DEFAULT_INSTANCE_PORT));
    }

    @Test
    void toStringPrintsKeyNamesOnly() {
        ConfigLocation configLocation = new ConfigLocation(Path.of("x"), 1);
        assertThat(defaults.withExplicit(ProcessKeys.WEB_MESSAGE, "hello", configLocation)
                        .toString())
                .isEqualTo("Configuration[WebMessage]");
    }
}
