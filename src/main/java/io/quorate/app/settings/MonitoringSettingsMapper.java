package io.quorate.app.settings;

import io.quorate.config.Configuration;
import io.quorate.config.NodeAddress;
import io.quorate.config.keys.ProcessKeys;
import io.quorate.config.keys.RaftKeys;
import io.quorate.consensus.log.StoreQuota;
import io.quorate.health.metrics.GraphiteExport;
import io.quorate.health.metrics.MetricsSettings;
import io.quorate.http.server.Certificates;
import io.quorate.jmx.RemoteJmx;
import io.quorate.model.Thresholds;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** The settings of metrics, Graphite and remote JMX. */
public final class MonitoringSettingsMapper {

    private static final int GRAPHITE_PORT = 2003;

    private MonitoringSettingsMapper() {}

    public static MetricsSettings metrics(Configuration config, Supplier<Thresholds> thresholds) {
        return new MetricsSettings(
                config.get(ProcessKeys.PROMETHEUS_ENABLED),
                config.get(ProcessKeys.PROMETHEUS_PER_SERVER),
                StoreQuota.configured(config.get(RaftKeys.STORE_QUOTA_MEGABYTES)),
                thresholds);
    }

    public static Optional<GraphiteExport.Target> graphite(Configuration config, String hostname) {
        int seconds = config.get(ProcessKeys.GRAPHITE_POLL_SECONDS);
        String name = config.get(ProcessKeys.GRAPHITE_CONVERT_HOSTNAME_DOTS_TO_UNDERSCORES)
                ? hostname.replace('.', '_')
                : hostname;
        return NodeAddress.parse(config.get(ProcessKeys.GRAPHITE_ADDR), GRAPHITE_PORT)
                .filter(address -> seconds > 0)
                .map(address -> new GraphiteExport.Target(
                        address.host(),
                        address.port(),
                        config.get(ProcessKeys.GRAPHITE_PATH).replace("{hostname}", name),
                        Duration.ofSeconds(seconds)));
    }

    public static Optional<RemoteJmx.Listener> remoteJmx(Configuration config) {
        return NodeAddress.parse(config.get(ProcessKeys.JMX_LISTEN_ADDRESS), 0)
                .map(address -> new RemoteJmx.Listener(
                        address.host(),
                        address.port(),
                        config.get(ProcessKeys.JMX_USER),
                        config.get(ProcessKeys.JMX_PASSWORD),
                        config.get(ProcessKeys.JMX_READ_ONLY),
                        HttpSettingsMapper.httpsSettings(config)
                                .map(files -> Certificates.of(files).context())));
    }
}
