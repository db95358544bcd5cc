package io.quorate.demo.sandbox;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The command line of a small server. Flushing to disk is deliberately off: written data survives a SIGKILL in the page
 * cache, and only a crash of the machine would lose it.
 */
final class ServerOptions {

    private static final List<String> ZERO_SIZED_PERFORMANCE_SCHEMA_OPTIONS = List.of(
            "max-digest-length",
            "max-sql-text-length",
            "digests-size",
            "error-size",
            "events-statements-history-size",
            "events-statements-history-long-size",
            "events-waits-history-size",
            "events-waits-history-long-size",
            "events-stages-history-size",
            "events-stages-history-long-size",
            "events-transactions-history-size",
            "events-transactions-history-long-size",
            "max-memory-classes",
            "hosts-size",
            "users-size",
            "accounts-size",
            "session-connect-attrs-size",
            "max-program-instances",
            "max-prepared-statements-instances",
            "max-table-instances",
            "max-table-handles",
            "max-mutex-classes",
            "max-rwlock-classes",
            "max-cond-classes",
            "max-file-classes",
            "max-socket-classes",
            "max-index-stat",
            "max-table-lock-stat");

    private static final List<String> RELAXED_DURABILITY_OPTIONS =
            List.of("--innodb-flush-log-at-trx-commit=2", "--sync-binlog=0");

    private final ServerInstallation installation;
    private final Path folder;

    /** The server's data directory is {@code data} inside the given folder. */
    ServerOptions(ServerInstallation installation, Path folder) {
        this.installation = installation;
        this.folder = folder;
    }

    /**
     * The options shared by initializing, preparing and running a server. The layout of the data files depends on them.
     */
    List<String> commonOptions() {
        List<String> options = new ArrayList<>(List.of(
                "--no-defaults",
                "--basedir=" + installation.baseFolder(),
                "--datadir=" + folder.resolve("data"),
                "--lc-messages-dir=" + installation.shareFolder(),
                "--character-sets-dir=" + installation.shareFolder().resolve("charsets"),
                "--socket=" + folder.resolve("s"),
                // Give each server its own tmpdir. A starting server deletes all temporary tables there, which would
                // crash a MariaDB that shares the directory.
                "--tmpdir=" + folder,
                "--pid-file=" + folder.resolve("pid"),
                "--innodb-buffer-pool-size=32M",
                "--innodb-use-native-aio=OFF",
                "--innodb-flush-method=nosync",
                "--innodb-log-buffer-size=2M",
                "--key-buffer-size=1M",
                "--bind-address=127.0.0.1",
                "--max-connections=150",
                "--table-open-cache=200",
                "--table-definition-cache=400"));
        options.addAll(RELAXED_DURABILITY_OPTIONS);
        pluginFolder().ifPresent(plugins -> options.add("--plugin-dir=" + plugins));
        if (System.getProperty("user.name").equals("root")) {
            options.add("--user=root");
        }
        options.addAll(installation.isMariaDb() ? mariaDbOptions() : oracleOptions());
        return options;
    }

    private Optional<Path> pluginFolder() {
        return Stream.of("lib/mysql/plugin", "lib/plugin")
                .map(installation.baseFolder()::resolve)
                .filter(Files::isDirectory)
                .findFirst();
    }

    /**
     * TLS is off because MariaDB 11.4 and later would generate an RSA key at each start, which takes up to ten seconds.
     */
    private List<String> mariaDbOptions() {
        List<String> options = new ArrayList<>(List.of(
                "--innodb-log-file-size=4M",
                "--innodb-undo-tablespaces=0",
                "--aria-pagecache-buffer-size=8M",
                "--performance-schema=OFF"));
        if (installation.version() >= 110_400) {
            options.add("--skip-ssl");
        }
        return options;
    }

    private List<String> oracleOptions() {
        List<String> options =
                new ArrayList<>(List.of("--loose-mysqlx=OFF", "--loose-log-syslog=OFF", "--secure-file-priv=NULL"));
        options.add(installation.version() >= 80_030 ? "--innodb-redo-log-capacity=8M" : "--innodb-log-file-size=4M");
        if (installation.version() >= 80_022) {
            options.addAll(smallPerformanceSchema());
        } else {
            options.add("--performance-schema=OFF");
        }
        return options;
    }

    /**
     * The performance schema is on, because from 8.0.22 the process list is read from it. Query instrumentation is
     * sized to zero, which saves 100 MB per server. Threads beyond {@code max-thread-instances} would be missing from
     * the process list.
     */
    private static List<String> smallPerformanceSchema() {
        List<String> options = new ArrayList<>(List.of(
                "--performance-schema=ON",
                "--performance-schema-show-processlist=ON",
                "--performance-schema-max-thread-instances=250"));
        ZERO_SIZED_PERFORMANCE_SCHEMA_OPTIONS.forEach(
                option -> options.add("--loose-performance-schema-" + option + "=0"));
        return options;
    }

    /**
     * The options for a server with its vendor's replication and durability settings. Unlike the others, it reads
     * option files and persisted variables.
     */
    List<String> forStockServer(int port, Path optionFile, List<String> extraOptions) {
        List<String> options = new ArrayList<>(commonOptions());
        options.set(options.indexOf("--no-defaults"), "--defaults-file=" + optionFile);
        options.removeAll(RELAXED_DURABILITY_OPTIONS);
        options.add("--port=" + port);
        extraOptions.forEach(option -> options.add("--" + option));
        return options;
    }

    /** The options for a server that takes part in replication. */
    List<String> forReplication(int port, int publicPort, List<String> extraOptions) {
        List<String> options = new ArrayList<>(commonOptions());
        options.addAll(List.of(
                "--port=" + port,
                "--report-host=127.0.0.1",
                "--report-port=" + publicPort,
                "--server-id=" + publicPort,
                "--log-bin=binlog",
                "--binlog-format=ROW",
                "--relay-log=relay",
                "--relay-log-recovery=ON"));
        options.addAll(installation.isMariaDb() ? mariaDbReplicationOptions() : oracleReplicationOptions());
        extraOptions.forEach(option -> options.add("--" + option));
        return options;
    }

    private static List<String> mariaDbReplicationOptions() {
        return List.of("--gtid-strict-mode=ON", "--gtid-domain-id=0", "--log-slave-updates=ON");
    }

    private List<String> oracleReplicationOptions() {
        List<String> options = new ArrayList<>(List.of("--gtid-mode=ON", "--enforce-gtid-consistency=ON"));
        options.add(installation.version() >= 80_026 ? "--log-replica-updates=ON" : "--log-slave-updates=ON");
        // Many servers share a few cores, where helper threads and spinning cost more CPU time than they save.
        options.addAll(List.of(
                "--loose-innodb-log-writer-threads=OFF", "--innodb-purge-threads=1", "--innodb-sync-spin-loops=0"));
        if (installation.version() < 80_000) {
            options.addAll(List.of("--master-info-repository=TABLE", "--relay-log-info-repository=TABLE"));
        }
        return options;
    }

    /**
     * The options for adding accounts to the template. Binary logging is off, so that a new server has executed no
     * transaction.
     */
    List<String> forAccountSetup(int port, Path statements) {
        List<String> options = new ArrayList<>(commonOptions());
        options.addAll(List.of("--port=" + port, "--skip-log-bin", "--skip-name-resolve", "--init-file=" + statements));
        return options;
    }

    /** The options for creating the data directory, once per version. */
    List<String> forInitialization() {
        List<String> options = new ArrayList<>(commonOptions());
        options.addAll(
                installation.isMariaDb()
                        ? List.of("--bootstrap", "--log-warnings=0", "--enforce-storage-engine=", "--skip-log-bin")
                        : List.of("--initialize-insecure", "--skip-log-bin"));
        return options;
    }
}
