package io.quorate.app.settings;

import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.ReplicationCredentials;
import io.quorate.adapters.mysql.UserQuery;
import io.quorate.config.Configuration;
import io.quorate.config.keys.BackendKeys;
import io.quorate.config.keys.ClassificationKeys;
import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.PseudoGtidKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.TopologyKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Maps the configuration to the settings for monitored servers. */
public final class MySqlSettingsMapper {

    private static final Duration DNS_TIMEOUT = Duration.ofSeconds(2);

    /** The upper limit of the read timeout, because a socket timeout is an {@code int} of milliseconds. */
    private static final Duration MAX_READ_TIMEOUT = Duration.ofDays(20);

    private MySqlSettingsMapper() {}

    public static MySqlSettings settings(Configuration config) {
        return new MySqlSettings(
                        config.get(TopologyKeys.MYSQL_TOPOLOGY_USER),
                        config.get(TopologyKeys.MYSQL_TOPOLOGY_PASSWORD),
                        limits(config),
                        tls(config),
                        probing(config),
                        nameSettings(config))
                .with(options(config))
                .withBindAddress(config.get(TopologyKeys.MYSQL_TOPOLOGY_BIND_ADDRESS));
    }

    private static MySqlSettings.Options options(Configuration config) {
        return new MySqlSettings.Options(
                config.get(TopologyKeys.MYSQL_TOPOLOGY_MAX_ALLOWED_PACKET),
                config.get(DiscoveryKeys.SKIP_BINLOG_SERVER_UNRESOLVE_CHECK),
                config.get(RecoveryKeys.OBSERVE_ONLY));
    }

    private static MySqlSettings.TimeLimits limits(Configuration config) {
        Duration connectTimeout = config.duration(BackendKeys.MYSQL_CONNECT_TIMEOUT_SECONDS);
        Duration readTimeout = config.duration(TopologyKeys.MYSQL_DISCOVERY_READ_TIMEOUT_SECONDS);
        Duration probeTimeout = config.duration(TopologyKeys.PROBE_TIMEOUT_SECONDS);
        return new MySqlSettings.TimeLimits(
                connectTimeout,
                readTimeout,
                config.optionalDuration(TopologyKeys.MYSQL_TOPOLOGY_READ_TIMEOUT_SECONDS)
                        .filter(limit -> limit.compareTo(MAX_READ_TIMEOUT) < 0)
                        .orElse(MAX_READ_TIMEOUT),
                probeTimeout.isZero() ? connectTimeout.plus(readTimeout).plusSeconds(2) : probeTimeout,
                config.duration(BackendKeys.MYSQL_CONNECTION_LIFETIME_SECONDS));
    }

    private static MySqlSettings.Tls tls(Configuration config) {
        return new MySqlSettings.Tls(
                tlsMode(config),
                file(config, TopologyKeys.MYSQL_TOPOLOGY_SSL_CA_FILE),
                file(config, TopologyKeys.MYSQL_TOPOLOGY_SSL_CERT_FILE),
                file(config, TopologyKeys.MYSQL_TOPOLOGY_SSL_PRIVATE_KEY_FILE),
                config.get(TopologyKeys.MYSQL_TOPOLOGY_SSL_SKIP_VERIFY));
    }

    private static MySqlSettings.Tls.Use tlsMode(Configuration config) {
        if (config.get(TopologyKeys.MYSQL_TOPOLOGY_USE_MUTUAL_TLS)) {
            return MySqlSettings.Tls.Use.ALWAYS;
        }
        if (!config.get(TopologyKeys.MYSQL_TOPOLOGY_USE_MIXED_TLS)) {
            return MySqlSettings.Tls.Use.NEVER;
        }
        return config.isExplicitlySet(TopologyKeys.MYSQL_TOPOLOGY_USE_MUTUAL_TLS)
                ? MySqlSettings.Tls.Use.OPTIONAL
                : MySqlSettings.Tls.Use.IF_OFFERED;
    }

    private static Optional<Path> file(Configuration config, Key<String> key) {
        return config.optionalText(key).map(Path::of);
    }

    private static MySqlSettings.Probing probing(Configuration config) {
        Map<UserQuery, String> queries = new EnumMap<>(UserQuery.class);
        for (UserQuery userQuery : UserQuery.values()) {
            // With AutoPseudoGTID the nodes inject the entries themselves, so no detection query is needed.
            if (userQuery == UserQuery.PSEUDO_GTID && config.get(PseudoGtidKeys.AUTO_PSEUDO_GTID)) {
                continue;
            }
            config.optionalText(userQuery.key()).ifPresent(query -> queries.put(userQuery, query));
        }
        return new MySqlSettings.Probing(
                queries,
                config.get(TopologyKeys.SKIP_MAXSCALE_CHECK),
                config.pattern(ClassificationKeys.DATA_CENTER_PATTERN),
                config.pattern(ClassificationKeys.REGION_PATTERN),
                config.pattern(ClassificationKeys.PHYSICAL_ENVIRONMENT_PATTERN),
                config.optionalText(TopologyKeys.REPLICATION_USER)
                        .map(user -> ReplicationCredentials.of(user, config.get(TopologyKeys.REPLICATION_PASSWORD))),
                config.get(ClassificationKeys.DATA_CENTERS));
    }

    private static MySqlSettings.NameResolution nameSettings(Configuration config) {
        return new MySqlSettings.NameResolution(
                resolveMethod(config.get(DiscoveryKeys.HOSTNAME_RESOLVE_METHOD)),
                hostnameSource(config.get(DiscoveryKeys.MYSQL_HOSTNAME_RESOLVE_METHOD)),
                config.pattern(DiscoveryKeys.REJECT_HOSTNAME_RESOLVE_PATTERN),
                config.duration(DiscoveryKeys.EXPIRY_HOSTNAME_RESOLVES_MINUTES),
                DNS_TIMEOUT,
                config.get(TopologyKeys.DEFAULT_INSTANCE_PORT));
    }

    private static MySqlSettings.NameResolution.ResolveMethod resolveMethod(String methodName) {
        return switch (methodName.toLowerCase(Locale.ROOT)) {
            case "default" -> MySqlSettings.NameResolution.ResolveMethod.DEFAULT;
            case "cname" -> MySqlSettings.NameResolution.ResolveMethod.CNAME;
            case "addr" -> MySqlSettings.NameResolution.ResolveMethod.ADDR;
            case "ip" -> MySqlSettings.NameResolution.ResolveMethod.IP;
            default -> MySqlSettings.NameResolution.ResolveMethod.NONE;
        };
    }

    private static MySqlSettings.NameResolution.OwnNameSource hostnameSource(String methodName) {
        return switch (methodName.toLowerCase(Locale.ROOT)) {
            case "default", "hostname", "@@hostname" -> MySqlSettings.NameResolution.OwnNameSource.HOSTNAME;
            case "report_host", "@@report_host" -> MySqlSettings.NameResolution.OwnNameSource.REPORT_HOST;
            default -> MySqlSettings.NameResolution.OwnNameSource.AS_CONNECTED;
        };
    }
}
