package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.app.Main;
import io.quorate.demo.sandbox.SandboxHost;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.TestServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Three stock servers and a node, each in a network namespace, with nothing stated about TLS or access. The test's own
 * sessions use other links than the captured ones.
 */
@Tag("long")
class SafeDefaultsIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String ADMIN_PASSWORD = "the-admins-password";
    private static final String ROW = "a-customers-row";
    private static final String CONTROL_PASSWORD = "stated-plaintext";
    private static final String CONTROL_ROW = "sent-without-tls";
    private static final int CURL_CANNOT_CONNECT = 7;

    private final List<SandboxServer> servers = new ArrayList<>();
    private final List<String> secrets = new ArrayList<>(List.of(ADMIN_PASSWORD, ROW));
    private List<NodeHost> hosts = List.of();
    private @Nullable Process node;

    @TempDir
    private Path folder;

    @AfterEach
    void printTheLog() throws IOException {
        if (Files.exists(folder.resolve("node.log"))) {
            System.out.println(Files.readString(folder.resolve("node.log")));
        }
    }

    /** MariaDB 10.11 offers no TLS until it has the certificate that {@code prepare} writes. */
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_10_11"})
    void otherHostsChangeNothingAndSeeNoPasswordAndNoRow(ServerDistribution distribution) throws Exception {
        assumeTrue(NamespaceNetwork.unavailabilityReason().isEmpty(), "network namespaces are not allowed");
        assumeTrue(Commands.succeeds("tcpdump", "--version"), "tcpdump is not installed");
        try (NamespaceNetwork network = NamespaceNetwork.open(4);
                PacketCapture capture = new PacketCapture()) {
            hosts = network.nodeHosts();
            try {
                for (NodeHost host : hosts) {
                    capture.add(host, folder);
                }
                startServers(distribution);
                initAndPrepare();
                startWithTheMinimalConfiguration();
                requestChangesFromAnotherHost();
                SandboxServer successor = failOver();
                rotatePasswords(successor);
                sendInPlaintextAsStated(successor);

                List<String> control = List.of(CONTROL_PASSWORD, CONTROL_ROW);
                eventually(() -> assertThat(capture.find(control)).isEqualTo(control));
                assertThat(capture.find(secrets)).isEmpty();
            } finally {
                stopNode();
                servers.forEach(SandboxServer::kill);
                servers.forEach(SandboxServer::close);
            }
        }
    }

    private void startServers(ServerDistribution distribution) {
        for (NodeHost host : hosts.subList(0, 3)) {
            SandboxServer server = TestServers.sandbox(distribution)
                    .start(
                            ServerSpec.stock(distribution)
                                    .with("port=3306", "bind-address=0.0.0.0", "skip-name-resolve"),
                            new SandboxHost(host.clientAddress(), host.commandPrefix()));
            servers.add(server);
            server.execute(
                    "CREATE USER admin IDENTIFIED BY '" + ADMIN_PASSWORD + "'",
                    "GRANT ALL ON *.* TO admin WITH GRANT OPTION");
        }
    }

    private void initAndPrepare() throws IOException {
        run(0, "init", nodeHost().peerAddress(), "--setup=" + setup());
        secrets.add(Files.readString(setup().resolve("admin.env"))
                .split("QUORATE_AUTH_PASSWORD=", 2)[1]
                .strip()
                .replace("'", ""));
        rememberPasswords();
        prepare(3, servers, "--setup=" + setup(), "--replicate");
        for (SandboxServer server : servers) {
            Path files = setup().resolve("servers");
            Files.writeString(
                    server.optionFolder().resolve("zz-quorate.cnf"),
                    Files.readString(files.resolve(addressOf(server) + ".cnf"))
                            .replace(
                                    "/etc/mysql/quorate-tls.pem",
                                    files.resolve(addressOf(server) + ".pem").toString()));
        }
        servers.parallelStream().forEach(SandboxServer::restart);
        prepare(0, servers, "--setup=" + setup(), "--replicate");

        assertThat(
                        servers.get(0)
                                .queryOne(
                                        "SELECT GROUP_CONCAT(DISTINCT host ORDER BY host) FROM mysql.user WHERE user LIKE 'quorate%'"))
                .contains(String.join(
                        ",", hosts.stream().map(NodeHost::peerAddress).toList()));
        assertThat(servers.get(0)
                        .queryOne("SELECT GROUP_CONCAT(DISTINCT ssl_type) FROM mysql.user WHERE user LIKE 'quorate%'"))
                .contains("ANY");
        if (!servers.get(0).distribution().isMariaDb()) {
            assertThat(servers.stream()
                            .map(server ->
                                    server.queryOne("SELECT @@super_read_only").orElseThrow()))
                    .containsExactly("0", "1", "1");
        }
        servers.get(0).execute("CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY, note TEXT)");
        insert(servers.get(0), 1, ROW, servers.subList(1, 3));
    }

    /** The servers share one host name, so they are known by {@code report_host}. */
    private void startWithTheMinimalConfiguration() throws IOException {
        startNode(write(
                "minimal",
                Map.of(
                        "MySQLTopologyUser",
                        "quorate",
                        "MySQLTopologyPassword",
                        password("mysql-password"),
                        "MySQLHostnameResolveMethod",
                        "report_host",
                        "RecoverMasterClusterFilters",
                        List.of("*"))));
        String api = "http://127.0.0.1:3000/api/";
        eventually(() -> assertThat(curl(nodeHost(), api + "discover/" + pathOf(servers.get(0)))
                        .status())
                .isZero());
        eventually(() ->
                assertThat(curl(nodeHost(), api + "v2/readiness").output()).contains("\"state\":\"ready\""));
        eventually(() -> assertThat(curl(nodeHost(), api + "all-instances").output())
                .contains(addressOf(servers.get(1)), addressOf(servers.get(2))));
    }

    private void requestChangesFromAnotherHost() {
        for (String address : List.of(nodeHost().peerAddress(), nodeHost().clientAddress())) {
            for (String request : List.of(
                    "set-read-only/" + pathOf(servers.get(0)),
                    "stop-replica/" + pathOf(servers.get(1)),
                    "disable-global-recoveries")) {
                assertThat(curl(hosts.get(2), "http://" + address + ":3000/api/" + request)
                                .status())
                        .isEqualTo(CURL_CANNOT_CONNECT);
            }
        }
        assertThat(servers.get(0).reportsReadOnly()).isFalse();
        assertThat(servers.get(1).replication().isRunning()).isTrue();
    }

    private SandboxServer failOver() {
        SandboxServer primary = servers.get(0);
        primary.kill();
        List<SandboxServer> survivors = servers.subList(1, 3);
        eventually(() -> assertThat(survivors).anyMatch(server -> !server.reportsReadOnly()));
        SandboxServer successor = survivors.get(survivors.get(0).reportsReadOnly() ? 1 : 0);
        eventually(
                () -> assertThat(replicaOf(successor).replication().isRunning()).isTrue());
        insert(successor, 2, ROW, List.of(replicaOf(successor)));
        stopNode();
        return successor;
    }

    /** A rotation needs the node that {@code init} has configured. */
    private void rotatePasswords(SandboxServer primary) throws IOException {
        Path files = nodeFiles();
        startNode(Files.writeString(
                folder.resolve("init.json"),
                Files.readString(files.resolveSibling("quorate.conf.json"))
                        .replace("/etc/quorate/", files + "/")
                        .replace("/var/lib/quorate/", folder + "/")
                        .replaceFirst("\\{", "{\"DiscoverySeeds\": [\"" + addressOf(primary) + "\"],")));
        eventually(() -> assertThat(primary.queryColumn("SHOW STATUS LIKE 'Rpl_semi_sync_%_clients'", "Value"))
                .contains("1"));
        for (String account : List.of("replication", "monitoring")) {
            String[] rotate = {
                "rotate-password", account, "--setup=" + setup(), "--admin-user=admin", "--force", "--yes"
            };
            eventually(() -> {
                run(3, rotate);
                assertThat(rememberPasswords()).as("a new password").isTrue();
            });
            Commands.run(
                    "kill", "-HUP", Long.toString(Objects.requireNonNull(node).pid()));
            eventually(() -> run(0, rotate));
        }
        insert(primary, 3, ROW, List.of(replicaOf(primary)));
        stopNode();
    }

    /** The control: the capture shows a password and a row once the configuration states that TLS is off. */
    private void sendInPlaintextAsStated(SandboxServer primary) throws IOException {
        SandboxServer replica = replicaOf(primary);
        Path configuration = write(
                "control",
                Map.of(
                        "MySQLTopologyUser",
                        "control",
                        "MySQLTopologyPassword",
                        CONTROL_PASSWORD,
                        "MySQLHostnameResolveMethod",
                        "report_host",
                        "MySQLTopologyUseMixedTLS",
                        false));
        prepare(0, List.of(primary, replica), "--config=" + configuration, "--account-host=%");
        if (replica.distribution().isMariaDb()) {
            replica.execute(
                    "STOP SLAVE",
                    "CHANGE MASTER TO MASTER_SSL = 0, MASTER_USER = 'control', MASTER_PASSWORD = '" + CONTROL_PASSWORD
                            + "'",
                    "START SLAVE");
        } else {
            replica.execute(
                    "STOP REPLICA",
                    "CHANGE REPLICATION SOURCE TO SOURCE_SSL = 0, GET_SOURCE_PUBLIC_KEY = 1, SOURCE_USER = 'control', SOURCE_PASSWORD = '"
                            + CONTROL_PASSWORD + "'",
                    "START REPLICA");
        }
        insert(primary, 4, CONTROL_ROW, List.of(replica));
    }

    private static void insert(SandboxServer primary, int id, String note, List<SandboxServer> replicas) {
        primary.execute("INSERT INTO shop.orders VALUES (" + id + ", '" + note + "')");
        replicas.forEach(replica -> SandboxTopology.awaitCaughtUp(replica, primary, TIMEOUT));
    }

    /** Returns whether the node's files have a new password. */
    private boolean rememberPasswords() throws IOException {
        List<String> current = List.of(password("mysql-password"), password("replication-password"));
        return !secrets.containsAll(current) && secrets.addAll(current);
    }

    private String password(String file) throws IOException {
        return Files.readString(nodeFiles().resolve(file)).strip();
    }

    private Path setup() {
        return folder.resolve("setup");
    }

    private Path nodeFiles() {
        return setup().resolve("nodes").resolve(nodeHost().peerAddress()).resolve("quorate");
    }

    private NodeHost nodeHost() {
        return hosts.get(3);
    }

    private SandboxServer replicaOf(SandboxServer successor) {
        return servers.get(3 - servers.indexOf(successor));
    }

    private String addressOf(SandboxServer server) {
        return hosts.get(servers.indexOf(server)).peerAddress();
    }

    private String pathOf(SandboxServer server) {
        return addressOf(server) + "/3306";
    }

    private Path write(String name, Map<String, Object> settings) throws IOException {
        Map<String, Object> all = new HashMap<>(settings);
        all.putAll(Map.of(
                "BackendDB",
                "sqlite",
                "SQLite3DataFile",
                Files.createDirectory(folder.resolve(name)).resolve("store.db").toString()));
        return Files.writeString(folder.resolve(name + ".json"), new ObjectMapper().writeValueAsString(all));
    }

    private static Commands.Outcome curl(NodeHost host, String url) {
        return Commands.runUnchecked(Stream.concat(
                        host.commandPrefix().stream(), Stream.of("curl", "-fsS", "--noproxy", "*", "-m", "30", url))
                .toList());
    }

    private void prepare(int expectedStatus, List<SandboxServer> named, String... options) {
        List<String> arguments = new ArrayList<>(List.of("prepare", "--admin-user=admin", "--yes"));
        arguments.addAll(List.of(options));
        named.forEach(server -> arguments.add(addressOf(server)));
        run(expectedStatus, arguments.toArray(String[]::new));
    }

    private void run(int expectedStatus, String... arguments) {
        Commands.Outcome outcome = Commands.runUnchecked(quorate(arguments));
        System.out.println("$ quorate " + String.join(" ", arguments) + "\n" + outcome.output());
        assertThat(outcome.status()).as(outcome.output()).isEqualTo(expectedStatus);
    }

    private List<String> quorate(String... arguments) {
        List<String> command = new ArrayList<>(nodeHost().commandPrefix());
        command.addAll(List.of(
                "env",
                "QUORATE_MYSQL_ADMIN_PASSWORD=" + ADMIN_PASSWORD,
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dquorate.rehearsal=false",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
        command.addAll(List.of(arguments));
        return command;
    }

    private void startNode(Path configuration) throws IOException {
        node = new ProcessBuilder(quorate("server", "--config", configuration.toString()))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        folder.resolve("node.log").toFile()))
                .start();
    }

    private void stopNode() {
        if (node != null) {
            var _ = node.destroyForcibly().onExit().join();
        }
    }

    private static void eventually(ThrowingRunnable assertion) {
        Awaitility.await().atMost(TIMEOUT).pollInterval(Duration.ofSeconds(1)).untilAsserted(assertion);
    }
}
