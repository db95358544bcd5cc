package io.quorate.adapters.mysql.rewind;

import io.quorate.demo.sandbox.ServerDistribution;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Records the binary logs that {@code BinlogTailFuzzTest} damages. Run it from the project's folder, with names of distributions. */
public final class SampleLogs {

    private SampleLogs() {}

    public static void main(String[] distributions) throws Exception {
        for (String name : distributions) {
            try (RewoundServer server = new RewoundServer(ServerDistribution.valueOf(name))) {
                Path target = Path.of("src/test/resources/binlog", name + ".binlog");
                Files.createDirectories(target.getParent());
                Files.copy(record(server), target, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    /** One transaction that stays, and four with seven row changes. */
    private static Path record(RewoundServer server) throws Exception {
        server.reset();
        server.execute(
                "CREATE TABLE t (id INT PRIMARY KEY, note VARCHAR(300), body BLOB, doc JSON, price DECIMAL(9, 2), at DATETIME(3),"
                        + " span TIME, kind ENUM('a', 'b'), bits BIT(9), ratio DOUBLE)",
                "CREATE TABLE keyless (n INT)",
                "FLUSH LOCAL BINARY LOGS");
        Path file = Path.of(server.column("SELECT @@log_bin_basename").get(0))
                .resolveSibling(server.gateway.readBinlogEnd().orElseThrow().file());
        server.execute(
                "INSERT INTO keyless VALUES (1)",
                "INSERT INTO t VALUES (1, 'one', X'00FF', '{\"a\": [1, 2.5, {\"b\": \"a long enough text\"}], \"n\": 1}', 1.5,"
                        + " '2024-02-29 01:02:03.4', '-1:02:03', 'b', 257, 0.1)",
                "BEGIN",
                "INSERT INTO keyless VALUES (1), (NULL)",
                "SAVEPOINT s",
                "DELETE FROM keyless LIMIT 1",
                "COMMIT",
                server.isMariaDb()
                        ? "SET GLOBAL log_bin_compress = 1, GLOBAL log_bin_compress_min_len = 10"
                        : "SET binlog_row_value_options = PARTIAL_JSON",
                "UPDATE t SET doc = JSON_SET(doc, '$.n', 2)",
                server.isMariaDb() ? "DO 1" : "SET binlog_transaction_compression = 1",
                "BEGIN",
                "UPDATE t SET note = REPEAT('x', 299)",
                "DELETE FROM t",
                "COMMIT",
                "FLUSH LOCAL BINARY LOGS");
        return file;
    }
}
