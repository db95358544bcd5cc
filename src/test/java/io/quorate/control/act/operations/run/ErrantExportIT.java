package io.quorate.control.act.operations.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.adapters.mysql.BinaryLogFile;
import io.quorate.adapters.mysql.MySqlFixture;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.demo.sandbox.ClientPrograms;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Exports transactions of real servers, deletes their rows, and replays the file with the commands of
 * {@code docs/reference/erasure.md}.
 */
@ParameterizedClass
@MethodSource("versions")
class ErrantExportIT {

    private static final String MYSQL_REPLAY =
            "mysqlbinlog --skip-gtids \"$FILE\" | mysql --binary-mode --local-infile";
    private static final String MARIADB_REPLAY = """
            mariadb-binlog --skip-gtid-strict-mode "$FILE" |
              LC_ALL=C sed -E '/^\\/\\*M?!100001 SET @@session\\.(gtid_seq_no|gtid_domain_id|server_id)=/d' |
              mariadb --binary-mode --local-infile""";

    /** In ISO 8859-1, the bytes 9FE241FF80C3. */
    private static final String BINARY = "\u009f\u00e2A\u00ff\u0080\u00c3";

    @SuppressWarnings("NullAway.Init") // set before the first test
    private static SandboxServer server;

    private final ClientPrograms programs = new ClientPrograms(server);
    private final ServerWriter gateway = MySqlFixture.operationsGateway(server.key());
    private final ErrantExport export = new ErrantExport(server.key(), gateway.binaryLogs());
    private final boolean isMariaDb;

    @TempDir
    Path folder;

    ErrantExportIT(ServerDistribution distribution) {
        isMariaDb = distribution.isMariaDb();
    }

    static Stream<ServerDistribution> versions() {
        return Boolean.getBoolean("quorate.fullMatrix")
                ? Stream.of(ServerDistribution.values())
                : Stream.of(ServerDistribution.MYSQL_9, ServerDistribution.MARIADB_11_4);
    }

    @BeforeParameterizedClassInvocation
    static void startServer(ServerDistribution distribution) {
        server = TestServers.sandbox(distribution)
                .start(ServerSpec.of(distribution)
                        .with(
                                "local-infile=ON",
                                "loose-slave-connections-needed-for-purge=0",
                                "max-allowed-packet=128M"));
        server.execute("CREATE DATABASE app");
    }

    @AfterParameterizedClassInvocation
    static void stopServer() {
        server.close();
    }

    @BeforeEach
    void startWithAnEmptyTableAndLog() throws ServerException {
        server.execute(
                "DROP TABLE IF EXISTS app.t, app.plain",
                "CREATE TABLE app.t (id INT AUTO_INCREMENT PRIMARY KEY, data LONGBLOB)");
        purge();
    }

    @AfterEach
    void closeGateway() {
        gateway.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ROW", "MIXED", "STATEMENT"})
    void replaysToTheSameBytes(String format) throws Exception {
        server.execute("INSERT INTO app.t VALUES (100, 'also elsewhere')");
        GtidSet elsewhere = executed();
        Path rows = Files.writeString(folder.resolve("rows"), "50\t" + BINARY + "\n", StandardCharsets.ISO_8859_1);
        sql("SET binlog_format = " + format + """
                ;
                INSERT INTO t VALUES (1, _binary'%1$s'), (2, _binary'a\r\nb\0c');
                SET @value = _binary'%1$s';
                INSERT INTO t (data) VALUES (@value), (RAND()), (NOW(6));
                FLUSH BINARY LOGS;
                LOAD DATA LOCAL INFILE '%2$s' INTO TABLE t CHARACTER SET binary;
                SET GLOBAL binlog_checksum = NONE;
                BEGIN; INSERT INTO t VALUES (3, 'kept'); SAVEPOINT s; INSERT INTO t VALUES (4, 'undone');
                ROLLBACK TO s; COMMIT;
                XA START 'one'; INSERT INTO t VALUES (5, 'one phase'); XA END 'one'; XA COMMIT 'one' ONE PHASE;
                XA START 'two'; INSERT INTO t VALUES (6, 'two phases'); XA END 'two'; XA PREPARE 'two'; XA COMMIT 'two';
                SET GLOBAL binlog_checksum = CRC32;
                CREATE TABLE plain (data BLOB) ENGINE = MyISAM;
                INSERT INTO plain VALUES (_binary'%1$s');
                UPDATE t SET data = CONCAT(data, '!') WHERE id = 3;
                """.formatted(BINARY, rows));
        Files.delete(rows);
        String expected = rows();

        Path file = saveEverythingAfter(elsewhere);

        server.execute("DELETE FROM app.t WHERE id <> 100", "DROP TABLE app.plain");
        replay(file);
        assertThat(rows()).isEqualTo(expected).contains("1:9FE241FF80C3", "50:9FE241FF80C3");
        assertThat(server.queryOne("SELECT HEX(data) FROM app.plain")).contains("9FE241FF80C3");
    }

    @Test
    void replaysCompressedAndTaggedTransactions() throws Exception {
        GtidSet elsewhere = executed();
        if (isMariaDb) {
            server.execute("SET GLOBAL log_bin_compress = ON, GLOBAL log_bin_compress_min_len = 10");
        }
        sql(compression()
                + """
                %s
                INSERT INTO t VALUES (1, REPEAT('row', 1000));
                XA START 'x'; INSERT INTO t VALUES (2, REPEAT('xa', 1000)); XA END 'x'; XA PREPARE 'x'; XA COMMIT 'x';
                SET binlog_format = STATEMENT;
                CREATE TABLE plain (data BLOB);
                INSERT INTO t VALUES (3, 'statement');
                """.formatted(!isMariaDb && server.version() >= 80_300 ? "SET gtid_next = 'AUTOMATIC:repair';" : ""));
        if (isMariaDb) {
            server.execute("SET GLOBAL log_bin_compress = OFF");
        }
        String expected = rows();

        Path file = saveEverythingAfter(elsewhere);

        assertThat(export.saveAll(folder).missing()).isEqualTo(elsewhere);
        server.execute("DELETE FROM app.t", "DROP TABLE app.plain");
        replay(file);
        assertThat(rows()).isEqualTo(expected);
        assertThat(server.queryOne("SELECT COUNT(*) FROM app.plain")).contains("0");
    }

    /** The event of the update holds the row twice, so it is also larger than {@code max_allowed_packet}. */
    @Test
    void replaysAnEventOfSeveralPackets() throws Exception {
        server.execute("INSERT INTO app.t VALUES (1, REPEAT('a', 9000000))");
        GtidSet elsewhere = executed();
        server.execute("UPDATE app.t SET data = REPEAT('b', 9000000)", "SET GLOBAL max_allowed_packet = 10485760");
        gateway.close();

        Path file;
        try {
            file = saveEverythingAfter(elsewhere);
        } finally {
            server.execute("SET GLOBAL max_allowed_packet = 134217728");
        }

        server.execute("UPDATE app.t SET data = REPEAT('a', 9000000)");
        replay(file);
        assertThat(server.queryOne("SELECT data = REPEAT('b', 9000000) FROM app.t"))
                .contains("1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anXaCommitIsSavedWithItsRowsOrIsMissing(boolean isCompressed) throws Exception {
        String xa =
                "XA START 'x', 'b', 7; INSERT INTO t VALUES (%d, REPEAT('xa', 100)); XA END 'x', 'b', 7; XA PREPARE 'x', 'b', 7;";
        String setUp = isCompressed ? compression() : "";
        sql(setUp + xa.formatted(100) + "XA COMMIT 'x', 'b', 7;" + xa.formatted(1));
        sql(setUp + "INSERT INTO t VALUES (101, REPEAT('also elsewhere', 100));");
        gateway.binaryLogs().flush();
        GtidSet elsewhere = executed();
        // The server detaches the prepared transaction some time after the client has gone.
        await().ignoreExceptions().untilAsserted(() -> server.execute("XA COMMIT 'x', 'b', 7"));
        GtidSet commit = UnreplicatedTransactions.of(executed(), elsewhere);
        String expected = rows();

        Path file = saveEverythingAfter(elsewhere);
        purgeAllButTheLastFile();
        ErrantExport.Result withoutRows = export.save(folder, commit, elsewhere);

        assertThat(withoutRows.missing()).isEqualTo(commit);
        server.execute("DELETE FROM app.t WHERE id = 1");
        replay(file);
        assertThat(rows()).isEqualTo(expected);
    }

    @Test
    void savesAllLogsAndReportsWhatIsPurged() throws Exception {
        GtidSet elsewhere = executed();
        server.execute("INSERT INTO app.t VALUES (1, 'purged')");
        GtidSet purged = executed();
        purge();
        server.execute("INSERT INTO app.t VALUES (2, 'b')", "SET GLOBAL binlog_checksum = NONE");
        server.execute("INSERT INTO app.t VALUES (3, 'c')", "SET GLOBAL binlog_checksum = CRC32");
        server.execute("INSERT INTO app.t VALUES (4, 'd')");

        ErrantExport.Result all = export.saveAll(folder);
        ErrantExport.Result some = export.save(folder, UnreplicatedTransactions.of(executed(), elsewhere), elsewhere);

        assertThat(all.missing()).isEqualTo(purged);
        assertThat(some.missing()).isEqualTo(UnreplicatedTransactions.of(purged, elsewhere));
        for (ErrantExport.Result result : List.of(all, some)) {
            server.execute("DELETE FROM app.t");
            replay(result.file());
            assertThat(rows()).isEqualTo("2:62,3:63,4:64");
        }
    }

    @Test
    void aCorruptEventFailsTheExportAndLeavesNoFile() throws Exception {
        GtidSet elsewhere = executed();
        server.execute("INSERT INTO app.t VALUES (1, 'intact')");
        Path log = server.dataFolder().resolve(lastLog());
        gateway.binaryLogs().flush();
        Files.writeString(
                log,
                Files.readString(log, StandardCharsets.ISO_8859_1).replace("intact", "broken"),
                StandardCharsets.ISO_8859_1);

        assertThatThrownBy(() -> saveEverythingAfter(elsewhere)).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> export.saveAll(folder)).isInstanceOf(IOException.class);
        assertThat(folder).isEmptyDirectory();
    }

    /** The log is larger than the socket's buffers, so the server is still sending when the connection is killed. */
    @Test
    void aStreamWhoseConnectionBreaksDoesNotStartAgain() throws Exception {
        server.execute("INSERT INTO app.t VALUES (1, REPEAT('a', 15000000)), (2, REPEAT('b', 15000000))");
        AtomicInteger starts = new AtomicInteger();

        Throwable _ =
                catchThrowable(() -> gateway.binaryLogs().replay(BinlogCoordinates.binary(lastLog(), 4), event -> {
                    if (event.isFormatDescription() && starts.incrementAndGet() == 1) {
                        server.queryOne(
                                        "SELECT MAX(id) FROM information_schema.processlist WHERE command = 'Binlog Dump'")
                                .ifPresent(id -> server.execute("KILL " + id));
                    }
                    return true;
                }));

        assertThat(starts).hasValue(1);
    }

    @Test
    void theDocumentedCommandShowsTheRows() throws Exception {
        GtidSet elsewhere = executed();
        server.execute("INSERT INTO app.t VALUES (1, 'readable')");
        String command = (isMariaDb ? "mariadb-binlog --skip-gtid-strict-mode" : "mysqlbinlog")
                + " --verbose --base64-output=decode-rows \"$FILE\"";

        assertThat(programs.run(command, saveEverythingAfter(elsewhere))).contains("@2='readable'");
        assertThat(Path.of("docs/reference/erasure.md")).content().contains(command);
    }

    @Test
    void theManualHasTheTestedCommand() throws IOException {
        assertThat(Files.readString(Path.of("docs/reference/erasure.md")))
                .contains(isMariaDb ? MARIADB_REPLAY : MYSQL_REPLAY);
    }

    private String compression() {
        return !isMariaDb && server.version() >= 80_020 ? "SET binlog_transaction_compression = ON;" : "";
    }

    private void sql(String script) throws IOException {
        Path file = Files.writeString(folder.resolve("script.sql"), script, StandardCharsets.ISO_8859_1);
        programs.run((isMariaDb ? "mariadb" : "mysql") + " --binary-mode --local-infile app < \"$FILE\"", file);
    }

    private void replay(Path file) {
        programs.run(isMariaDb ? MARIADB_REPLAY : MYSQL_REPLAY, file);
    }

    private Path saveEverythingAfter(GtidSet elsewhere) throws IOException, ServerException {
        ErrantExport.Result result = export.save(folder, UnreplicatedTransactions.of(executed(), elsewhere), elsewhere);
        assertThat(result.missing().toLine()).isEmpty();
        return result.file();
    }

    private GtidSet executed() throws ServerException {
        return gateway.readStatus().executed().orElseThrow();
    }

    private String rows() {
        return server.queryOne(
                        "SELECT GROUP_CONCAT(id, ':', IF(LENGTH(data) < 50, HEX(data), SHA2(data, 256)) ORDER BY id) FROM app.t")
                .orElseThrow();
    }

    private String lastLog() throws ServerException {
        List<BinaryLogFile> files = gateway.binaryLogs().list();
        return files.get(files.size() - 1).name();
    }

    private void purge() throws ServerException {
        gateway.binaryLogs().flush();
        purgeAllButTheLastFile();
    }

    /** A server keeps a file until its checkpoint is written and the last dump thread has left it. */
    private void purgeAllButTheLastFile() {
        await().untilAsserted(() -> {
            gateway.binaryLogs().purgeTo(lastLog());
            assertThat(gateway.binaryLogs().list()).hasSize(1);
        });
    }

    private static ConditionFactory await() {
        return Awaitility.await().pollDelay(Duration.ZERO).atMost(Duration.ofMinutes(1));
    }
}
