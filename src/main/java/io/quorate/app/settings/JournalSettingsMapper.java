package io.quorate.app.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.quorate.config.Configuration;
import io.quorate.config.keys.BackendKeys;
import io.quorate.config.keys.RaftKeys;
import io.quorate.config.keys.RecoveryKeys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Converts Quorate's configuration to the Akka journal settings that override {@code reference.conf}. */
public final class JournalSettingsMapper {

    /**
     * The configuration paths of the journal and the snapshot store, which use the same database. In
     * {@code reference.conf} the second refers to the first, but that reference is resolved before these overrides
     * apply, so both must be set.
     */
    private static final List<String> STORE_PATHS = List.of("quorate.journal.store.", "quorate.snapshot-store.store.");

    private JournalSettingsMapper() {}

    public static Config config(Configuration configuration) {
        Map<String, Object> values = new HashMap<>();
        values.put("akka.persistence.journal.plugin", "quorate.journal");
        values.put("akka.persistence.snapshot-store.plugin", "quorate.snapshot-store");
        for (String store : STORE_PATHS) {
            if (isMysql(configuration)) {
                mysqlSettings(configuration).forEach((key, value) -> values.put(store + key, value));
                // Akka's timeout must be longer than the JDBC read timeout, so that Akka does not give up on a write
                // before the driver does.
                values.put(
                        store.replaceFirst("store\\.$", "circuit-breaker.call-timeout"),
                        Math.max(60, 2 * readTimeoutSeconds(configuration)) + "s");
            } else if (isInMemory(configuration)) {
                values.put(store + "kind", "memory");
            } else {
                values.put(store + "kind", "sqlite");
                values.put(store + "sqlite.file", file(configuration).toString());
            }
        }
        return ConfigFactory.parseMap(values, "configuration file");
    }

    private static Map<String, Object> mysqlSettings(Configuration configuration) {
        Map<String, Object> values = new HashMap<>();
        values.put("kind", "mysql");
        values.put("mysql.url", url(configuration));
        values.put(
                "mysql.password",
                configuration.get(BackendKeys.MYSQL_ORCHESTRATOR_PASSWORD).reveal());
        values.put("mysql.user", configuration.get(BackendKeys.MYSQL_ORCHESTRATOR_USER));
        values.put("mysql.reject-read-only", configuration.get(BackendKeys.MYSQL_ORCHESTRATOR_REJECT_READ_ONLY));
        values.put("mysql.max-packet-bytes", configuration.get(BackendKeys.MYSQL_ORCHESTRATOR_MAX_ALLOWED_PACKET));
        values.put("mysql.tls.required", configuration.get(BackendKeys.MYSQL_ORCHESTRATOR_USE_MUTUAL_TLS));
        values.put(
                "mysql.tls.allow-plaintext-password",
                configuration.isExplicitlySet(BackendKeys.MYSQL_ORCHESTRATOR_USE_MUTUAL_TLS));
        values.put("mysql.tls.ca", configuration.get(BackendKeys.MYSQL_ORCHESTRATOR_SSL_CA_FILE));
        values.put("mysql.tls.certificate", configuration.get(BackendKeys.MYSQL_ORCHESTRATOR_SSL_CERT_FILE));
        values.put("mysql.tls.private-key", configuration.get(BackendKeys.MYSQL_ORCHESTRATOR_SSL_PRIVATE_KEY_FILE));
        values.put("mysql.tls.skip-verify", configuration.get(BackendKeys.MYSQL_ORCHESTRATOR_SSL_SKIP_VERIFY));

        values.put("mysql.socket-timeout", readTimeoutSeconds(configuration) + "s");
        values.put(
                "mysql.create-schema",
                !configuration.get(BackendKeys.SKIP_ORCHESTRATOR_DATABASE_UPDATE)
                        && !configuration.get(BackendKeys.PANIC_IF_DIFFERENT_DATABASE_DEPLOY));
        // The journal normally checks orchestrator's election row, and yields to an orchestrator that is active in the
        // same schema. The check is off with ObserveOnly. It is also off on a single node, where OrchestratorWatch
        // checks that row instead.
        values.put(
                "mysql.check-election-row",
                !configuration.get(RecoveryKeys.OBSERVE_ONLY)
                        && !configuration.get(RaftKeys.LOG_MODE).equals("single"));
        // Override only if the key is true. Otherwise a Java system property can still set the journal's
        // allow-unsafe-durability.
        if (configuration.get(BackendKeys.BACKEND_ALLOW_UNSAFE_DURABILITY)) {
            values.put("mysql.allow-unsafe-durability", true);
        }
        // The journal uses four connections by default: one for the writer, one for the named lock and two for readers.
        // If fewer are allowed, use one reader.
        int connections = configuration.get(BackendKeys.MYSQL_ORCHESTRATOR_MAX_POOL_CONNECTIONS);
        if (connections > 0 && connections < 4) {
            values.put("read-connections", 1);
        }
        return values;
    }

    private static long readTimeoutSeconds(Configuration configuration) {
        long maxSeconds = Duration.ofDays(1).toSeconds();
        int seconds = configuration.get(BackendKeys.MYSQL_ORCHESTRATOR_READ_TIMEOUT_SECONDS);
        return seconds == 0 ? maxSeconds : Math.min(maxSeconds, seconds);
    }

    private static boolean isMemoryConfigured(Configuration configuration) {
        return !isMysql(configuration)
                && !RaftSettingsMapper.isRaftMode(configuration)
                && configuration.get(BackendKeys.SQLITE3_DATA_FILE).contains(":memory:");
    }

    private static boolean isInMemory(Configuration configuration) {
        return isMemoryConfigured(configuration)
                && legacyJournalFile(configuration).isEmpty();
    }

    /**
     * Returns the journal file left by an earlier release, which wrote one even if {@code SQLite3DataFile} was
     * {@code :memory:}. While that file exists, it is used instead of an in-memory journal.
     */
    public static Optional<Path> legacyJournalFile(Configuration configuration) {
        return isMemoryConfigured(configuration)
                ? Optional.of(file(configuration)).filter(Files::exists)
                : Optional.empty();
    }

    /** Describes the database in messages: a file, or {@code host:port/schema}. */
    public static String description(Configuration configuration) {
        if (isInMemory(configuration)) {
            return ":memory:";
        }
        return isMysql(configuration)
                ? configuration.get(BackendKeys.MYSQL_ORCHESTRATOR_HOST) + ":"
                        + configuration.get(BackendKeys.MYSQL_ORCHESTRATOR_PORT) + "/"
                        + configuration.get(BackendKeys.MYSQL_ORCHESTRATOR_DATABASE)
                : file(configuration).toString();
    }

    /** {@code SQLite3DataFile}, if the backend is SQLite and the setting names a file other than the journal. */
    public static Optional<Path> separateSqliteDataFile(Configuration configuration) {
        String configured = configuration.get(BackendKeys.SQLITE3_DATA_FILE);
        return isMysql(configuration) || configured.isEmpty() || configured.contains(":memory:")
                ? Optional.empty()
                : Optional.of(Path.of(configured).toAbsolutePath().normalize())
                        .filter(path -> !path.equals(
                                file(configuration).toAbsolutePath().normalize()));
    }

    public static boolean isMysql(Configuration configuration) {
        return configuration
                .get(BackendKeys.BACKEND_DB)
                .toLowerCase(Locale.ROOT)
                .equals("mysql");
    }

    /**
     * The journal's SQLite file. A Raft member keeps it in {@code RaftDataDir}. A single node keeps it in a separate
     * file next to {@code SQLite3DataFile}. That leaves orchestrator's tables in the data file intact, so that an
     * operator can go back to orchestrator.
     */
    public static Path file(Configuration configuration) {
        if (RaftSettingsMapper.isRaftMode(configuration)) {
            return RaftSettingsMapper.dataDirectory(configuration).resolve("quorate-log.db");
        }
        String configured = configuration.get(BackendKeys.SQLITE3_DATA_FILE);
        if (configured.isEmpty() || configured.contains(":memory:")) {
            return Path.of("quorate-log.db").toAbsolutePath();
        }
        Path orchestratorFile = Path.of(configured).toAbsolutePath();
        return orchestratorFile.resolveSibling(
                withoutExtension(String.valueOf(orchestratorFile.getFileName())) + "-log.db");
    }

    private static String withoutExtension(String name) {
        int dot = name.lastIndexOf('.');
        return dot > 0 ? name.substring(0, dot) : name;
    }

    private static String url(Configuration configuration) {
        return "jdbc:mysql://" + configuration.get(BackendKeys.MYSQL_ORCHESTRATOR_HOST) + ":"
                + configuration.get(BackendKeys.MYSQL_ORCHESTRATOR_PORT) + "/"
                + configuration.get(BackendKeys.MYSQL_ORCHESTRATOR_DATABASE);
    }
}
