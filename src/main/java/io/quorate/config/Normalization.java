package io.quorate.config;

import io.quorate.config.keys.BackendKeys;
import io.quorate.config.keys.ClassificationKeys;
import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.config.keys.HttpSecurityKeys;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.ProcessKeys;
import io.quorate.config.keys.PseudoGtidKeys;
import io.quorate.config.keys.PublishingKeys;
import io.quorate.config.keys.RaftKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.TopologyKeys;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Normalizes values and fills in derived ones. Runs once on the merged files, so that derived values do not depend on
 * the order of the files.
 */
final class Normalization {

    private static final int MIN_CONSUL_BATCH = 5;
    private static final int MAX_CONSUL_BATCH = 64;
    private static final int PROBE_TIMEOUT_MARGIN_SECONDS = 2;

    private final Findings findings;

    private Normalization(Findings findings) {
        this.findings = findings;
    }

    static Configuration normalize(Configuration config, Findings findings) {
        Normalization normalization = new Normalization(findings);
        List<UnaryOperator<Configuration>> allSteps = List.of(
                Normalization::normalizeBackend,
                Normalization::deriveNodeSettings,
                Normalization::deriveExportDirectory,
                Normalization::normalizePaths,
                Normalization::normalizeSynonyms,
                Normalization::applyAutoPseudoGtid,
                Normalization::deriveDurations,
                Normalization::normalizeSeeds,
                normalization::normalizeConsul);
        Configuration result = config;
        for (UnaryOperator<Configuration> step : allSteps) {
            result = step.apply(result);
        }
        return result;
    }

    private static Configuration normalizeBackend(Configuration config) {
        String kind = config.get(BackendKeys.BACKEND_DB).toLowerCase(Locale.ROOT);
        if (kind.contains("sqlite")) {
            return config.with(BackendKeys.BACKEND_DB, "sqlite");
        }
        return kind.isEmpty() || kind.equals("mysql") ? config.with(BackendKeys.BACKEND_DB, "mysql") : config;
    }

    private static Configuration deriveNodeSettings(Configuration config) {
        Configuration result = config;
        if (config.get(RaftKeys.RAFT_ADVERTISE).isEmpty()) {
            result = result.with(RaftKeys.RAFT_ADVERTISE, config.get(RaftKeys.RAFT_BIND));
        }
        if (config.get(RaftKeys.LOG_MODE).equals("auto")) {
            result = result.with(RaftKeys.LOG_MODE, logMode(config));
        }
        if (config.get(RaftKeys.NODE_ID).isEmpty() && config.get(RaftKeys.RAFT_ENABLED)) {
            String advertised = result.get(RaftKeys.RAFT_ADVERTISE);
            result = result.with(
                    RaftKeys.NODE_ID,
                    NodeAddress.parse(advertised, config.get(RaftKeys.DEFAULT_RAFT_PORT))
                            .map(NodeAddress::toString)
                            .orElse(advertised));
        }
        return result;
    }

    /**
     * Chooses the mode for {@code LogMode} "auto". A MySQL backend normally means "shared". That mode supports
     * neither voting on failures nor dividing the probes among nodes, so a node that is configured for either gets
     * "single" and can still start.
     */
    private static String logMode(Configuration config) {
        if (config.get(RaftKeys.RAFT_ENABLED)) {
            return "raft";
        }
        boolean canUseSharedMode = config.get(BackendKeys.BACKEND_DB).equals("mysql")
                && config.get(RecoveryKeys.FAILURE_AGREEMENT).equals("leader")
                && config.get(RaftKeys.PROBE_ASSIGNMENT).equals("all");
        return canUseSharedMode ? "shared" : "single";
    }

    /**
     * An operator empties {@code RaftDataDir} to reset a node, so the directory of the SQLite file is preferred. The paths
     * are joined as text, because they have not been checked yet.
     */
    private static Configuration deriveExportDirectory(Configuration config) {
        if (!config.get(RecoveryKeys.ERRANT_TRANSACTIONS_DIRECTORY).isEmpty()) {
            return config;
        }
        String parent = config.optionalText(BackendKeys.SQLITE3_DATA_FILE)
                .filter(file -> config.get(BackendKeys.BACKEND_DB).equals("sqlite") && !file.contains(":memory:"))
                .map(file -> file.substring(0, file.lastIndexOf('/') + 1))
                .or(() -> config.optionalText(RaftKeys.RAFT_DATA_DIR)
                        .filter(_ -> config.get(RaftKeys.LOG_MODE).equals("raft"))
                        .map(directory -> directory.endsWith("/") ? directory : directory + "/"))
                .orElse("");
        return config.with(RecoveryKeys.ERRANT_TRANSACTIONS_DIRECTORY, parent + "exports");
    }

    private static Configuration normalizePaths(Configuration config) {
        String prefix = config.get(ProcessKeys.URL_PREFIX).replaceAll("^/+|/+$", "");
        String kvPrefix = config.get(PublishingKeys.KV_CLUSTER_MASTER_PREFIX);
        return config.with(ProcessKeys.URL_PREFIX, prefix.isEmpty() ? "" : "/" + prefix)
                .with(
                        PublishingKeys.KV_CLUSTER_MASTER_PREFIX,
                        kvPrefix.equals("/") ? kvPrefix : kvPrefix.replaceAll("/+$", "") + "/")
                // Remove a trailing slash, which a URL parser would treat as a path. HTTPAdvertise must not have a
                // path.
                .with(
                        RaftKeys.HTTP_ADVERTISE,
                        config.get(RaftKeys.HTTP_ADVERTISE).replaceAll("/$", ""));
    }

    private static Configuration normalizeSynonyms(Configuration config) {
        String resolveMethod = switch (config.get(DiscoveryKeys.MYSQL_HOSTNAME_RESOLVE_METHOD)) {
            case "default", "hostname" -> "@@hostname";
            case "report_host" -> "@@report_host";
            case "" -> "none";
            default -> config.get(DiscoveryKeys.MYSQL_HOSTNAME_RESOLVE_METHOD);
        };
        return config.with(DiscoveryKeys.MYSQL_HOSTNAME_RESOLVE_METHOD, resolveMethod)
                .with(
                        DiscoveryKeys.HOSTNAME_RESOLVE_METHOD,
                        config.optionalText(DiscoveryKeys.HOSTNAME_RESOLVE_METHOD)
                                .orElse("default"))
                .with(
                        HttpSecurityKeys.AUTHENTICATION_METHOD,
                        config.get(HttpSecurityKeys.AUTHENTICATION_METHOD).equals("none")
                                ? ""
                                : config.get(HttpSecurityKeys.AUTHENTICATION_METHOD))
                .with(
                        ProcessKeys.PREPEND_MESSAGES_WITH_ORC_IDENTITY,
                        config.get(ProcessKeys.PREPEND_MESSAGES_WITH_ORC_IDENTITY)
                                        .equals("none")
                                ? ""
                                : config.get(ProcessKeys.PREPEND_MESSAGES_WITH_ORC_IDENTITY))
                .with(
                        PublishingKeys.CONSUL_KV_STORE_PROVIDER,
                        config.get(PublishingKeys.CONSUL_KV_STORE_PROVIDER).replace('_', '-'));
    }

    private static Configuration applyAutoPseudoGtid(Configuration config) {
        return config.get(PseudoGtidKeys.AUTO_PSEUDO_GTID)
                ? config.with(PseudoGtidKeys.PSEUDO_GTID_PATTERN, "drop view if exists `_pseudo_gtid_`")
                        .with(PseudoGtidKeys.PSEUDO_GTID_PATTERN_IS_FIXED_SUBSTRING, true)
                        .with(PseudoGtidKeys.PSEUDO_GTID_MONOTONIC_HINT, "asc:")
                        .with(PseudoGtidKeys.DETECT_PSEUDO_GTID_QUERY, "select 1")
                : config;
    }

    private static Configuration deriveDurations(Configuration config) {
        Configuration result = config;
        for (Key<Integer> key : List.of(
                DiscoveryKeys.EXPIRY_HOSTNAME_RESOLVES_MINUTES, DiscoveryKeys.REASONABLE_INSTANCE_CHECK_SECONDS)) {
            result = result.with(key, Math.max(1, config.get(key)));
        }
        if (config.get(RecoveryKeys.REASONABLE_LOCKED_SEMI_SYNC_MASTER_SECONDS) == 0) {
            // Defaults to the lag limit, but not below 0. The lag limit may be negative, meaning that any lag is a
            // problem, but this duration cannot be.
            result = result.with(
                    RecoveryKeys.REASONABLE_LOCKED_SEMI_SYNC_MASTER_SECONDS,
                    Math.max(0, config.get(ClassificationKeys.REASONABLE_REPLICATION_LAG_SECONDS)));
        }
        if (!config.isExplicitlySet(DiscoveryKeys.DEAD_INSTANCE_POLL_SECONDS_MAX)) {
            int maxPollSeconds = Math.max(
                    config.get(DiscoveryKeys.DEAD_INSTANCE_POLL_SECONDS_MAX),
                    config.get(DiscoveryKeys.INSTANCE_POLL_SECONDS));
            result = result.with(DiscoveryKeys.DEAD_INSTANCE_POLL_SECONDS_MAX, maxPollSeconds);
        }
        if (config.get(TopologyKeys.PROBE_TIMEOUT_SECONDS) == 0) {
            Duration probeTimeout = config.duration(BackendKeys.MYSQL_CONNECT_TIMEOUT_SECONDS)
                    .plus(config.duration(TopologyKeys.MYSQL_DISCOVERY_READ_TIMEOUT_SECONDS))
                    .plusSeconds(PROBE_TIMEOUT_MARGIN_SECONDS);
            result = result.with(
                    TopologyKeys.PROBE_TIMEOUT_SECONDS, (int) Math.min(Integer.MAX_VALUE, probeTimeout.toSeconds()));
        }
        return result;
    }

    /** Strips the {@code mysql:} prefix that ham4db puts before a seed. */
    private static Configuration normalizeSeeds(Configuration config) {
        return config.with(
                DiscoveryKeys.DISCOVERY_SEEDS,
                config.get(DiscoveryKeys.DISCOVERY_SEEDS).stream()
                        .map(seed -> seed.replaceFirst("^mysql:(?=[^:]+:\\d+$)", ""))
                        .toList());
    }

    private Configuration normalizeConsul(Configuration config) {
        Key<Integer> key = PublishingKeys.CONSUL_MAX_KVS_PER_TRANSACTION;
        int configuredLimit = config.get(key);
        int clamped = Math.min(MAX_CONSUL_BATCH, Math.max(MIN_CONSUL_BATCH, configuredLimit));
        if (clamped != configuredLimit) {
            findings.warning(
                    config.location(key),
                    key.name(),
                    key + " is " + configuredLimit + " and is treated as " + clamped + "; expected 5 to 64");
        }
        Optional<String> consulAddress = config.optionalText(PublishingKeys.CONSUL_ADDRESS);
        boolean distributesAcrossDataCenters = config.get(PublishingKeys.CONSUL_CROSS_DATA_CENTER_DISTRIBUTION);
        if (distributesAcrossDataCenters && consulAddress.isEmpty()) {
            findings.warning(
                    config.location(PublishingKeys.CONSUL_CROSS_DATA_CENTER_DISTRIBUTION),
                    PublishingKeys.CONSUL_CROSS_DATA_CENTER_DISTRIBUTION.name(),
                    "ConsulCrossDataCenterDistribution has no effect without ConsulAddress");
        }
        return config.with(key, clamped)
                .with(
                        PublishingKeys.CONSUL_CROSS_DATA_CENTER_DISTRIBUTION,
                        distributesAcrossDataCenters && consulAddress.isPresent());
    }
}
