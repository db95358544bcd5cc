package io.quorate.app.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.quorate.config.Configuration;
import io.quorate.config.keys.DiscoveryKeys;
import java.util.Map;

/**
 * Maps the configuration to the size of the probe dispatcher, as Akka configuration that overrides
 * {@code reference.conf}.
 */
public final class DispatcherSettingsMapper {

    private DispatcherSettingsMapper() {}

    public static Config config(Configuration configuration) {
        return ConfigFactory.parseMap(
                Map.of(
                        "quorate.probe-io.threads",
                        Math.max(1, configuration.get(DiscoveryKeys.DISCOVERY_MAX_CONCURRENCY))),
                "configuration file");
    }
}
