package io.quorate.app.settings;

import io.quorate.config.Configuration;
import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.config.keys.TopologyKeys;
import io.quorate.control.observe.probing.ProbeSettings;

/** Maps the configuration to the probe and ping settings. */
public final class ProbeSettingsMapper {

    private ProbeSettingsMapper() {}

    public static ProbeSettings settings(Configuration config) {
        return new ProbeSettings(
                config.duration(DiscoveryKeys.INSTANCE_POLL_SECONDS),
                config.duration(TopologyKeys.PING_INTERVAL_MILLISECONDS),
                config.duration(TopologyKeys.PING_TIMEOUT_MILLISECONDS),
                ProbeSettings.DEFAULT.probeTimeout(),
                ProbeSettings.DEFAULT.fastRetries(),
                new ProbeSettings.Limits(
                        config.get(TopologyKeys.MAX_PINGS_PER_SECOND),
                        config.get(DiscoveryKeys.DISCOVERY_MAX_CONCURRENCY),
                        config.get(DiscoveryKeys.DEAD_INSTANCE_DISCOVERY_MAX_CONCURRENCY),
                        config.get(DiscoveryKeys.DEAD_INSTANCE_POLL_SECONDS_MULTIPLY_FACTOR),
                        config.duration(DiscoveryKeys.DEAD_INSTANCE_POLL_SECONDS_MAX),
                        config.get(DiscoveryKeys.DEAD_INSTANCE_DISCOVERY_LOGS_ENABLED)));
    }
}
