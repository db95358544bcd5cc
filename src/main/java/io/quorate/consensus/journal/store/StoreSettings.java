package io.quorate.consensus.journal.store;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;

/**
 * The {@code store} section of a journal or snapshot plugin. {@code reference.conf} explains each key.
 *
 * <p>Two plugins with equal settings share one open database. If their settings name the same database but differ
 * otherwise, the ownership lock refuses the second plugin like any other second writer.
 *
 * @param kind the type of database
 * @param dispatcher the configuration path of the executor for blocking reads
 * @param writerDispatcher the configuration path of the executor for blocking writes, which run one at a time
 * @param readConnections how many replays and snapshot loads may run at once, at least 1
 * @param readTimeout how long a read waits for a connection
 * @param maxQueuedWrites how many requests may wait for the writer before further ones are refused, at least 1
 * @param maxTransactionBytes the payload size at which a batch of writes is full and is committed, at least 1
 */
public record StoreSettings(
        Kind kind,
        String dispatcher,
        String writerDispatcher,
        int readConnections,
        Duration readTimeout,
        int maxQueuedWrites,
        long maxTransactionBytes,
        Sqlite sqlite,
        Mysql mysql) {

    public enum Kind {
        SQLITE,
        MEMORY,
        MYSQL
    }

    public StoreSettings {
        require(readConnections >= 1, "read-connections", readConnections, "at least 1");
        require(maxQueuedWrites >= 1, "max-queued-writes", maxQueuedWrites, "at least 1");
        require(maxTransactionBytes >= 1, "max-transaction-bytes", maxTransactionBytes, "at least 1 byte");
        requirePositive("read-timeout", readTimeout);
        if (kind == Kind.MYSQL) {
            mysql.validate();
        }
    }

    /** @param file the database file; its directory is created when missing */
    public record Sqlite(Path file, Duration busyTimeout, int checkpointPages, long quickCheckMaxBytes) {
        public Sqlite {
            requirePositive("sqlite.busy-timeout", busyTimeout);
            require(checkpointPages >= 1, "sqlite.checkpoint-pages", checkpointPages, "at least 1 page");
            require(quickCheckMaxBytes >= 0, "sqlite.quick-check-up-to", quickCheckMaxBytes, "0 or more bytes");
        }
    }

    /** @param url {@code jdbc:mysql://host:port/schema?...}, one host, no credentials in it */
    public record Mysql(
            String url,
            String user,
            Password password,
            Duration connectTimeout,
            Duration socketTimeout,
            Duration lockWaitTimeout,
            Duration renewInterval,
            boolean allowUnsafeDurability,
            boolean createSchema,
            boolean checkElectionRow,
            boolean rejectReadOnly,
            boolean readCommitted,
            int maxPacketBytes,
            Tls tls) {
        public Mysql {
            requirePositive("mysql.connect-timeout", connectTimeout);
            requirePositive("mysql.socket-timeout", socketTimeout);
            requirePositive("mysql.renew-interval", renewInterval);
            require(lockWaitTimeout.toSeconds() >= 1, "mysql.lock-wait-timeout", lockWaitTimeout, "at least 1 s");
        }

        private void validate() {
            MysqlUrl.parse(url);
            require(!user.isEmpty(), "mysql.user", "''", "a user name (MySQLOrchestratorUser)");
        }
    }

    /** The TLS settings for MySQL. A PEM file name is empty if it is not set. */
    public record Tls(
            boolean required,
            boolean allowsPlaintextPassword,
            String ca,
            String certificate,
            String privateKey,
            boolean skipVerify) {

        /** Servers generate self-signed certificates, so none is verified unless the configuration asks for that. */
        public boolean verifies() {
            return !skipVerify && (required || !ca.isEmpty());
        }
    }

    /** Reads a plugin's section {@code store}. Throws {@code IllegalArgumentException} naming the key. */
    public static StoreSettings from(Config store) {
        Config sqlite = store.getConfig("sqlite");
        Config mysql = store.getConfig("mysql");
        return new StoreSettings(
                kind(store.getString("kind")),
                store.getString("dispatcher"),
                store.getString("writer-dispatcher"),
                store.getInt("read-connections"),
                store.getDuration("read-timeout"),
                store.getInt("max-queued-writes"),
                store.getBytes("max-transaction-bytes"),
                new Sqlite(
                        Path.of(sqlite.getString("file")).toAbsolutePath().normalize(),
                        sqlite.getDuration("busy-timeout"),
                        sqlite.getInt("checkpoint-pages"),
                        sqlite.getBytes("quick-check-up-to")),
                new Mysql(
                        mysql.getString("url"),
                        mysql.getString("user"),
                        new Password(mysql.getString("password")),
                        mysql.getDuration("connect-timeout"),
                        mysql.getDuration("socket-timeout"),
                        mysql.getDuration("lock-wait-timeout"),
                        mysql.getDuration("renew-interval"),
                        mysql.getBoolean("allow-unsafe-durability"),
                        mysql.getBoolean("create-schema"),
                        mysql.getBoolean("check-election-row"),
                        mysql.getBoolean("reject-read-only"),
                        mysql.getBoolean("read-committed"),
                        mysql.getInt("max-packet-bytes"),
                        new Tls(
                                mysql.getBoolean("tls.required"),
                                mysql.getBoolean("tls.allow-plaintext-password"),
                                mysql.getString("tls.ca"),
                                mysql.getString("tls.certificate"),
                                mysql.getString("tls.private-key"),
                                mysql.getBoolean("tls.skip-verify"))));
    }

    private static Kind kind(String name) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "sqlite" -> Kind.SQLITE;
            case "memory" -> Kind.MEMORY;
            case "mysql" -> Kind.MYSQL;
            default -> throw new IllegalArgumentException(errorMessage("kind", name, "sqlite or mysql"));
        };
    }

    private static void requirePositive(String key, Duration value) {
        require(!value.isNegative() && !value.isZero(), key, value, "more than 0");
    }

    private static void require(boolean isValid, String key, Object value, String expected) {
        if (!isValid) {
            throw new IllegalArgumentException(errorMessage(key, value, expected));
        }
    }

    private static String errorMessage(String key, Object value, String expected) {
        return "Journal setting store." + key + " is " + value + "; expected " + expected + ".";
    }
}
