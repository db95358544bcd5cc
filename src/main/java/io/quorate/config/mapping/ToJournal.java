package io.quorate.config.mapping;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.quorate.config.Configuration;
import io.quorate.settings.BackendKeys;
import io.quorate.settings.RaftKeys;
import io.quorate.settings.RecoveryKeys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Maps the configuration to the journal settings, as Akka configuration that overrides {@code reference.conf}. */
public final class ToJournal {

    /**
     * The configuration paths of the journal and the snapshot store, which use the same database. In
     * {@code reference.conf} the second refers to the first, but that reference is resolved before these overrides
     * apply, so both must be set.
     */
    private static final List<String> STORES = List.of("quorate.journal.store.", "quorate.snapshot-store.store.");

    private ToJournal() {}

    public static Config config(Configuration c) {
        Map<String, Object> values = new HashMap<>();
        values.put("akka.persistence.journal.plugin", "quorate.journal");
        values.put("akka.persistence.snapshot-store.plugin", "quorate.snapshot-store");
        for (String store : STORES) {
            if (isMysql(c)) {
                mysql(c).forEach((key, value) -> values.put(store + key, value));
                // Akka's timeout must be longer than the JDBC read timeout, so that Akka does not give up on a write
                // before the driver does.
                values.put(
                        store.replaceFirst("store\\.$", "circuit-breaker.call-timeout"),
                        Math.max(60, 2 * readTimeoutSeconds(c)) + "s");
            } else if (isInMemory(c)) {
                values.put(store + "kind", "memory");
            } else {
                values.put(store + "kind", "sqlite");
                values.put(store + "sqlite.file", file(c).toString());
            }
        }
        return ConfigFactory.parseMap(values, "configuration file");
    }

    private static Map<String, Object> mysql(Configuration c) {
        Map<String, Object> values = new HashMap<>();
        values.put("kind", "mysql");
        values.put("mysql.url", url(c));
        values.put(
                "mysql.password", c.get(BackendKeys.MYSQL_ORCHESTRATOR_PASSWORD).reveal());
        values.put("mysql.user", c.get(BackendKeys.MYSQL_ORCHESTRATOR_USER));
        values.put("mysql.reject-read-only", c.get(BackendKeys.MYSQL_ORCHESTRATOR_REJECT_READ_ONLY));
        values.put("mysql.max-packet-bytes", c.get(BackendKeys.MYSQL_ORCHESTRATOR_MAX_ALLOWED_PACKET));
        values.put("mysql.tls.required", c.get(BackendKeys.MYSQL_ORCHESTRATOR_USE_MUTUAL_TLS));
        values.put("mysql.tls.ca", c.get(BackendKeys.MYSQL_ORCHESTRATOR_SSL_CA_FILE));
        values.put("mysql.tls.certificate", c.get(BackendKeys.MYSQL_ORCHESTRATOR_SSL_CERT_FILE));
        values.put("mysql.tls.private-key", c.get(BackendKeys.MYSQL_ORCHESTRATOR_SSL_PRIVATE_KEY_FILE));
        values.put("mysql.tls.skip-verify", c.get(BackendKeys.MYSQL_ORCHESTRATOR_SSL_SKIP_VERIFY));

        values.put("mysql.socket-timeout", readTimeoutSeconds(c) + "s");
        values.put(
                "mysql.create-schema",
                !c.get(BackendKeys.SKIP_ORCHESTRATOR_DATABASE_UPDATE)
                        && !c.get(BackendKeys.PANIC_IF_DIFFERENT_DATABASE_DEPLOY));
        // The journal normally yields to an active orchestrator in the same schema. That check is off with
        // ObserveOnly, and on a single node, which checks orchestrator's election row itself (see OrchestratorWatch).
        values.put(
                "mysql.check-election-row",
                !c.get(RecoveryKeys.OBSERVE_ONLY) && !c.get(RaftKeys.LOG_MODE).equals("single"));
        // Override only if the key is true. Otherwise a Java system property can still set the journal's
        // allow-unsafe-durability.
        if (c.get(BackendKeys.BACKEND_ALLOW_UNSAFE_DURABILITY)) {
            values.put("mysql.allow-unsafe-durability", true);
        }
        // The journal uses four connections by default: one for the writer, one for the named lock and two for readers.
        // If fewer are allowed, use one reader.
        int connections = c.get(BackendKeys.MYSQL_ORCHESTRATOR_MAX_POOL_CONNECTIONS);
        if (connections > 0 && connections < 4) {
            values.put("read-connections", 1);
        }
        return values;
    }

    private static long readTimeoutSeconds(Configuration c) {
        long longest = Duration.ofDays(1).toSeconds();
        int seconds = c.get(BackendKeys.MYSQL_ORCHESTRATOR_READ_TIMEOUT_SECONDS);
        return seconds == 0 ? longest : Math.min(longest, seconds);
    }

    private static boolean asksForMemory(Configuration c) {
        return !isMysql(c)
                && !ToRaft.isRaftMode(c)
                && c.get(BackendKeys.SQLITE3_DATA_FILE).contains(":memory:");
    }

    private static boolean isInMemory(Configuration c) {
        return asksForMemory(c) && fileInsteadOfMemory(c).isEmpty();
    }

    /**
     * Returns the journal file that an earlier release wrote although {@code SQLite3DataFile} was {@code :memory:}.
     * While that file exists, it is used instead of memory.
     */
    public static Optional<Path> fileInsteadOfMemory(Configuration c) {
        return asksForMemory(c) ? Optional.of(file(c)).filter(Files::exists) : Optional.empty();
    }

    /** Describes the database in messages: a file, or {@code host:port/schema}. */
    public static String description(Configuration c) {
        if (isInMemory(c)) {
            return ":memory:";
        }
        return isMysql(c)
                ? c.get(BackendKeys.MYSQL_ORCHESTRATOR_HOST) + ":" + c.get(BackendKeys.MYSQL_ORCHESTRATOR_PORT) + "/"
                        + c.get(BackendKeys.MYSQL_ORCHESTRATOR_DATABASE)
                : file(c).toString();
    }

    /** {@code SQLite3DataFile}, if the backend is SQLite and the setting names a file other than the journal. */
    public static Optional<Path> dataFile(Configuration c) {
        String configured = c.get(BackendKeys.SQLITE3_DATA_FILE);
        return isMysql(c) || configured.isEmpty() || configured.contains(":memory:")
                ? Optional.empty()
                : Optional.of(Path.of(configured).toAbsolutePath().normalize())
                        .filter(path -> !path.equals(file(c).toAbsolutePath().normalize()));
    }

    public static boolean isMysql(Configuration c) {
        return c.get(BackendKeys.BACKEND_DB).toLowerCase(Locale.ROOT).equals("mysql");
    }

    /**
     * The journal's SQLite file. A Raft member keeps it in {@code RaftDataDir}. A single node keeps it in a separate
     * file next to {@code SQLite3DataFile}. That leaves orchestrator's tables in the data file intact, so that an
     * operator can go back to orchestrator.
     */
    public static Path file(Configuration c) {
        if (ToRaft.isRaftMode(c)) {
            return ToRaft.folder(c).resolve("quorate-log.db");
        }
        String configured = c.get(BackendKeys.SQLITE3_DATA_FILE);
        if (configured.isEmpty() || configured.contains(":memory:")) {
            return Path.of("quorate-log.db").toAbsolutePath();
        }
        Path old = Path.of(configured).toAbsolutePath();
        return old.resolveSibling(withoutExtension(String.valueOf(old.getFileName())) + "-log.db");
    }

    private static String withoutExtension(String name) {
        int dot = name.lastIndexOf('.');
        return dot > 0 ? name.substring(0, dot) : name;
    }

    private static String url(Configuration c) {
        return "jdbc:mysql://" + c.get(BackendKeys.MYSQL_ORCHESTRATOR_HOST) + ":"
                + c.get(BackendKeys.MYSQL_ORCHESTRATOR_PORT) + "/" + c.get(BackendKeys.MYSQL_ORCHESTRATOR_DATABASE);
    }
}
