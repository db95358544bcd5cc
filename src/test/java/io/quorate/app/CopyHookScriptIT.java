package io.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.demo.sandbox.ReconfiguredServers;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.gtid.MariaDbGtidSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code conf/hooks/copy-mariadb} between real servers, through a real SSH server, without a Quorate node. */
@Tag("long")
class CopyHookScriptIT {

    private static final ServerDistribution MARIADB = ServerDistribution.MARIADB_10_11;
    private static final String PASSWORD = "sec#ret \\n\"word";
    private static final String KEYS = "1;" + "a1".repeat(32) + "\n7;" + "b2".repeat(32) + "\n";

    @TempDir
    Path folder;

    private final List<SandboxServer> servers = new ArrayList<>();
    private final Map<String, String> variables = new HashMap<>();
    private CopyHosts hosts;

    private record Result(int exitCode, String output) {}

    @BeforeEach
    void startHosts() {
        hosts = new CopyHosts(MARIADB, folder);
    }

    @AfterEach
    void stop() {
        try {
            if (hosts != null) {
                hosts.close();
            }
        } finally {
            servers.forEach(SandboxServer::close);
        }
    }

    @Test
    void erasesOnlyThePermittedServerInThePermittedState() throws IOException {
        SandboxServer donor = asDonor(start(), "");
        SandboxServer target = asTarget(start());
        target.execute("SET gtid_domain_id = 10", "SET server_id = 5", "CREATE DATABASE other_domain");

        permit(target);
        variables.put("QUORATE_TARGET_SERVER_ID", "1");
        assertRefused(donor, target, "server_id");

        permit(target);
        variables.put("QUORATE_TARGET_GTIDS", "");
        assertRefused(donor, target, "0-" + target.port() + "-1");

        permit(target);
        target.execute("SET GLOBAL read_only = 0");
        assertRefused(donor, target, "read_only");
        target.execute("SET GLOBAL read_only = 1");

        target.execute(
                "CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = " + donor.port()
                        + ", MASTER_USER = 'nobody'",
                "START SLAVE SQL_THREAD");
        assertRefused(donor, target, "replication");
        target.execute(
                "STOP SLAVE", "CHANGE MASTER 'second' TO MASTER_HOST = '127.0.0.1', MASTER_PORT = " + target.port());
        assertRefused(donor, target, "sources");
        target.execute("RESET SLAVE 'second' ALL", "RESET SLAVE ALL");

        SandboxServer replica = start();
        replica.execute("CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = " + target.port()
                + ", MASTER_USER = 'repl', MASTER_PASSWORD = 'repl'");
        hosts.ssh().installProgram("mbstream", """
                /usr/bin/mbstream "$@"
                sql() { mariadb --no-defaults --host=127.0.0.1 --user=root --port="$1" --execute "$2"; }
                sql %d 'START SLAVE'
                until sql %d 'SHOW PROCESSLIST' | grep -q 'Binlog Dump'; do sleep 0.05; done
                """.formatted(replica.port(), target.port()));
        assertRefused(donor, target, "Binlog Dump");
        hosts.ssh().installProgram("mbstream", "exec /usr/bin/mbstream \"$@\"");
        // The target keeps the dump thread of this replica until it next writes to the connection.
        replica.kill();

        Path relabelled = folder.resolve("relabelled");
        hosts.ssh().installProgram("restorecon", "for last; do :; done; ls \"$last\" >" + relabelled);
        hosts.forceCommand("COPY_START='test -e " + relabelled + " && " + hosts.request("start") + " && false'");
        assertThat(run(donor, target).exitCode()).isNotZero();
        assertThat(Files.readAllLines(relabelled)).contains("shop").doesNotContain("precious");

        // The data is the donor's now, so the permitted GTIDs no longer apply to a repetition of this copy.
        hosts.forceCommand("");
        target.execute("SET GLOBAL read_only = 1");
        assertCopied(donor, target);
        long process = target.pid();
        assertCopied(donor, target);
        assertThat(target.pid()).isEqualTo(process);

        variables.put("QUORATE_COPY_ID", "another");
        assertThat(run(donor, target).exitCode()).isNotZero();
        assertThat(target.pid()).isEqualTo(process);
    }

    @Test
    void theKeyRunsOnlyTheStepsOfACopy() throws IOException {
        SandboxServer donor = asDonor(start(), "");
        SandboxServer target = asTarget(start());
        String port = String.valueOf(target.port());
        String data = target.dataFolder().toString();
        assertThat(request(step(port, data, "find_data"))).isEqualTo(new Result(0, data + "\n"));

        Path marker = folder.resolve("marker");
        for (String refused : List.of(
                "touch " + marker,
                "quorate-copy-1",
                step(port, data, "sql", "DROP DATABASE precious"),
                step("first", data, "find_data"),
                step(port, data, "receive_backup"),
                step(port, folder + "/other", "claim", ""))) {
            Result result = request(refused);
            assertThat(result.exitCode()).as(refused).isOne();
            assertThat(result.output()).startsWith("copy-mariadb: ");
        }
        assertThat(marker).doesNotExist();

        variables.put("COPY_STOP", "true");
        assertRefused(donor, target, "COPY_STOP");
        variables.clear();
        hosts.ssh().authorize("restrict");
        assertRefused(donor, target, "forced command");
    }

    private static String step(String port, String data, String... step) {
        return Stream.concat(Stream.of(port, "copy", "1", "1", "", data), Stream.of(step))
                .map(value -> "." + Base64.getEncoder().encodeToString(value.getBytes(UTF_8)))
                .collect(Collectors.joining(" ", "quorate-copy-1 ", ""));
    }

    private Result request(String command) throws IOException {
        List<String> words = new ArrayList<>(List.of(hosts.ssh().client().split(" ", -1)));
        words.addAll(List.of("127.0.0.1", command));
        return run(new ProcessBuilder(words).redirectInput(Path.of("/dev/null").toFile()));
    }

    @Test
    void theOwnerOfTheDataUnpacksAndPreparesTheBackup() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can give the data to another user");
        SandboxServer donor = asDonor(start(), "");
        SandboxServer target = asTarget(start());
        Files.setOwner(
                target.dataFolder(),
                folder.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
        hosts.forceCommand("COPY_STAGING=" + folder);
        hosts.ssh().installProgram("mbstream", "[ $(id -un) = nobody ] && exec /usr/bin/mbstream \"$@\"");
        hosts.ssh().installProgram("mariadb-backup", """
                case "$*" in *--prepare*) [ $(id -un) = nobody ] || exit 1 ;; esac
                exec /usr/bin/mariadb-backup "$@"
                """);

        assertCopied(donor, target);

        assertThat(Files.getOwner(target.dataFolder().resolve("shop/orders.ibd"))
                        .getName())
                .isEqualTo("nobody");
    }

    @Test
    void copiesAnotherPageSizeOnlyToAServerThatUsesIt() throws IOException {
        SandboxServer donor = asDonor(keep(ReconfiguredServers.withPageSize(start(), "8k")), "");
        assertRefused(donor, asTarget(start()), "innodb_page_size");

        assertCopied(donor, asTarget(keep(ReconfiguredServers.withPageSize(start(), "8k"))));
    }

    @Test
    void copiesEncryptedDataOnlyToAServerThatKeepsTheKeys() throws IOException {
        SandboxServer donor = asDonor(startEncrypted("donor.keys"), "ENCRYPTED=YES ENCRYPTION_KEY_ID=7");
        assertRefused(donor, asTarget(start()), "file_key_management");

        SandboxServer target = asTarget(startEncrypted("target.keys"));
        Files.writeString(folder.resolve("target.keys"), KEYS.replace("b2", "c3"));
        assertRefused(donor, target, "key 7");

        Files.delete(folder.resolve("target.keys"));
        Files.createSymbolicLink(
                folder.resolve("target.keys"),
                Files.writeString(target.dataFolder().resolve("keys"), KEYS));
        assertRefused(donor, target, target.dataFolder().resolve("keys").toString());

        Files.delete(folder.resolve("target.keys"));
        Files.writeString(folder.resolve("target.keys"), "# The same keys\n" + KEYS + "9;" + "d4".repeat(16) + "\n");
        // On another host, the donor's key file would not exist.
        hosts.ssh().installProgram("mariadb-backup", """
                case "$*" in *--prepare*) rm %s ;; esac
                exec /usr/bin/mariadb-backup "$@"
                """.formatted(folder.resolve("donor.keys")));
        assertCopied(donor, target);
    }

    @Test
    void copiesWithAnEncryptedKeyFileAndDoesNotRevealItsPassword() throws IOException {
        Path keys = folder.resolve("keys.enc");
        ProcessBuilder encryption = new ProcessBuilder(
                        "openssl", "enc", "-aes-256-cbc", "-md", "sha1", "-k", PASSWORD, "-out", keys.toString())
                .redirectInput(Files.writeString(folder.resolve("keys"), KEYS).toFile());
        assertThat(run(encryption).exitCode()).isZero();
        String password = "file-key-management-filekey=" + PASSWORD;
        SandboxServer target = asTarget(startWithKeys(keys, password));

        assertCopied(asDonor(startWithKeys(keys, password), "ENCRYPTED=YES"), target);

        assertThat(target.dataFolder().resolve("backup-my.cnf")).doesNotExist();
        assertThat(target.dataFolder().resolveSibling("quorate-copy-" + target.port() + "/log"))
                .content()
                .doesNotContain(PASSWORD);
    }

    @Test
    void refusesATargetWhoseInnoDbFilesWouldNotFit() throws IOException {
        SandboxServer donor = asDonor(start(), "");

        assertRefused(donor, asTarget(start("innodb-undo-directory=" + folder)), "innodb_undo_directory");
        assertRefused(
                donor,
                asTarget(start("innodb-data-file-path=ibdata1:12M;ibdata2:1M:autoextend")),
                "innodb_data_file_path");
    }

    private SandboxServer keep(SandboxServer server) {
        servers.add(server);
        hosts.supervise(List.of(server));
        return server;
    }

    private SandboxServer start(String... options) {
        return keep(TestServers.sandbox(MARIADB).start(ServerSpec.of(MARIADB).with(options)));
    }

    private SandboxServer startEncrypted(String keyFile) throws IOException {
        return startWithKeys(
                Files.writeString(folder.resolve(keyFile), KEYS), "file-key-management-encryption-algorithm=aes_ctr");
    }

    private SandboxServer startWithKeys(Path keyFile, String option) throws IOException {
        return start(
                option,
                "plugin-dir=" + pluginFolder(),
                "plugin-load-add=file_key_management",
                "file-key-management-filename=" + keyFile,
                "innodb-encrypt-log=ON");
    }

    /** The plugin is in Debian's mariadb-server, whose installation would set up a system service. */
    private static Path pluginFolder() throws IOException {
        Path root = Files.createDirectories(Path.of("target/mariadb-server").toAbsolutePath());
        Path plugins = root.resolve("usr/lib/mysql/plugin");
        if (!Files.exists(plugins.resolve("file_key_management.so"))) {
            Result download = run(new ProcessBuilder(
                            "sh", "-ec", "apt-get -o Acquire::Retries=5 download mariadb-server; dpkg-deb -x ./*.deb .")
                    .directory(root.toFile()));
            assumeTrue(download.exitCode() == 0, "cannot download Debian's mariadb-server: " + download.output());
        }
        return plugins;
    }

    private static SandboxServer asDonor(SandboxServer server, String tableOptions) {
        server.execute(
                "CREATE DATABASE shop",
                "CREATE TABLE shop.orders (id INT PRIMARY KEY) " + tableOptions,
                "INSERT INTO shop.orders VALUES (1), (2), (3)");
        return server;
    }

    private static SandboxServer asTarget(SandboxServer server) {
        server.execute("CREATE DATABASE precious", "SET GLOBAL read_only = 1");
        return server;
    }

    /** Keeps the server's current state as the permitted one for later runs. */
    private void permit(SandboxServer target) {
        variables.putAll(permission(target));
    }

    private static Map<String, String> permission(SandboxServer target) {
        String gtids = target.queryOne("SELECT CONCAT(@@gtid_current_pos, ',', @@gtid_binlog_state)")
                .orElseThrow();
        return Map.of(
                "QUORATE_TARGET_GTIDS", MariaDbGtidSet.parse(gtids).toLine(),
                "QUORATE_TARGET_SERVER_ID", String.valueOf(target.port()));
    }

    private void assertRefused(SandboxServer donor, SandboxServer target, String cause) throws IOException {
        long process = target.pid();

        Result result = run(donor, target);

        assertThat(target.dataFolder().resolve("precious")).as(result.output()).exists();
        assertThat(target.pid()).isEqualTo(process);
        assertThat(result.exitCode()).isNotZero();
        assertThat(result.output().lines().filter(line -> line.startsWith("copy-mariadb: ")))
                .anyMatch(line -> line.contains(cause));
    }

    private void assertCopied(SandboxServer donor, SandboxServer target) throws IOException {
        Result result = run(donor, target);

        assertThat(result.exitCode()).as(result.output()).isZero();
        assertThat(result.output()).doesNotContain(PASSWORD);
        assertThat(target.queryOne("SELECT SUM(id) FROM shop.orders")).contains("6");
        assertThat(target.queryOne("SELECT @@gtid_slave_pos")).isEqualTo(donor.queryOne("SELECT @@gtid_binlog_pos"));
        assertThat(target.dataFolder().resolve("precious")).doesNotExist();
    }

    private Result run(SandboxServer donor, SandboxServer target) throws IOException {
        ProcessBuilder hook = new ProcessBuilder(CopyHosts.HOOK.toString());
        hook.environment().put("COPY_SSH", hosts.ssh().client());
        hook.environment().putAll(permission(target));
        hook.environment()
                .putAll(Map.of(
                        "QUORATE_COPY_ID", "copy",
                        "QUORATE_TARGET_HOST", "127.0.0.1",
                        "QUORATE_TARGET_PORT", String.valueOf(target.port()),
                        "QUORATE_DONOR_HOST", "127.0.0.1",
                        "QUORATE_DONOR_PORT", String.valueOf(donor.port())));
        hook.environment().putAll(variables);
        return run(hook);
    }

    private static Result run(ProcessBuilder command) throws IOException {
        Path output = Files.createTempFile("copy-hook", ".log");
        Process process = command.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            await().atMost(Duration.ofMinutes(3)).until(() -> !process.isAlive());
            return new Result(process.exitValue(), new String(Files.readAllBytes(output), UTF_8));
        } finally {
            process.destroyForcibly();
            Files.delete(output);
        }
    }
}
