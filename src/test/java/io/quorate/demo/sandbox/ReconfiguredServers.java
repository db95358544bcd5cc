package io.quorate.demo.sandbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;

/** Starts servers with options that the sandbox's data directory does not fit. */
public final class ReconfiguredServers {

    private ReconfiguredServers() {}

    /** Replaces a new MariaDB server by one with that InnoDB page size, on another port. The caller closes it. */
    public static SandboxServer withPageSize(SandboxServer original, String pageSize) throws IOException {
        original.kill();
        try (Stream<Path> files = Files.walk(original.dataFolder())) {
            for (Path file : files.toList()) {
                boolean isInnoDbFile = file.getFileName()
                        .toString()
                        .matches("ibdata1|ib_.*|(gtid_slave_pos|innodb_.*_stats|transaction_registry)\\.(frm|ibd)");
                if (isInnoDbFile) {
                    Files.delete(file);
                }
            }
        }
        SandboxServer server = new SandboxServer(
                original.installation(),
                original.spec().with("innodb-page-size=" + pageSize),
                Objects.requireNonNull(original.dataFolder().getParent()),
                SandboxHost.LOOPBACK);
        try {
            server.start();
            server.execute("SET sql_log_bin = 0", """
                    CREATE TABLE mysql.gtid_slave_pos (domain_id INT UNSIGNED NOT NULL, sub_id BIGINT UNSIGNED NOT NULL,
                    server_id INT UNSIGNED NOT NULL, seq_no BIGINT UNSIGNED NOT NULL, PRIMARY KEY (domain_id, sub_id))""");
            // A backup is unusable until the first pages of the new system tablespace have been written.
            server.restart();
            return server;
        } catch (RuntimeException e) {
            server.close();
            throw e;
        }
    }
}
