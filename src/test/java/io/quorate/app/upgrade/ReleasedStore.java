package io.quorate.app.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.demo.sandbox.FreePort;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.http.SampleUsers;
import io.quorate.service.users.PasswordHashes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/**
 * An archive of the data that a node of an earlier release stored: the data directory, the node's state at shutdown
 * and, with a MySQL backend, a dump of the schema.
 */
enum ReleasedStore {
    // Written by the first release, commit fbdd4340.
    SINGLE_SQLITE,
    SINGLE_MYSQL,
    RAFT_SQLITE,
    RAFT_MYSQL,

    // Written by commit ac28eb76. FORMAT3_SHARED has no SQLite variant, because a shared backend is always MySQL.
    FORMAT3_SINGLE_SQLITE,
    FORMAT3_SINGLE_MYSQL,
    FORMAT3_RAFT_SQLITE,
    FORMAT3_RAFT_MYSQL,
    FORMAT3_SHARED_MYSQL,

    // Written by commit d1f0364e.
    FORMAT4_SINGLE_SQLITE,
    FORMAT4_RAFT_SQLITE,

    // Written by commit b2c75b49.
    FORMAT6_SINGLE_SQLITE,
    FORMAT6_RAFT_SQLITE,
    FORMAT6_SHARED_MYSQL,

    // Written by commit 8a8908ac.
    FORMAT6_8A8908AC_SINGLE_SQLITE,
    FORMAT6_8A8908AC_RAFT_SQLITE,
    FORMAT6_8A8908AC_SHARED_MYSQL,

    // Written by commit a77984fd8.
    FORMAT7_SINGLE_SQLITE,
    FORMAT7_RAFT_SQLITE,
    FORMAT7_SHARED_MYSQL;

    /** The API tokens of the user {@code admin}, one on each line. */
    static final String TOKENS_FILE = "tokens.txt";

    static final String STATE_FILE = "state.cbor";
    static final String DUMP_FILE = "mysql.sql";
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    boolean isRaft() {
        return name().contains("RAFT");
    }

    boolean isMysql() {
        return name().endsWith("MYSQL");
    }

    boolean isOfFirstRelease() {
        return !name().startsWith("FORMAT");
    }

    /** Whether the store has jobs, API tokens, permanent promotion rules and an unfinished copy. */
    boolean hasWorkInProgress() {
        return name().startsWith("FORMAT6") || isLossless();
    }

    /** Whether the failovers were those of a lossless cluster, which left the tag {@code lossless-until}. */
    boolean isLossless() {
        return name().startsWith("FORMAT7");
    }

    String schema() {
        return name().toLowerCase(Locale.ROOT);
    }

    Path archive() {
        return Path.of("src/test/resources/released/stores", schema() + ".zip");
    }

    /** The backup that the node wrote just before its shutdown. Each release since format 6 has one. */
    Optional<Path> backup() {
        return Optional.of(schema())
                .filter(name -> hasWorkInProgress() && name.endsWith("_single_sqlite"))
                .map(name -> Path.of("src/test/resources/released", name.replace("_single_sqlite", ".backup")));
    }

    static SandboxServer startBackend() {
        return TestServers.sandbox(ServerDistribution.MYSQL_8_0)
                .start(ServerSpec.of(ServerDistribution.MYSQL_8_0)
                        .with("innodb-flush-log-at-trx-commit=1", "sync-binlog=1"));
    }

    /** Writes the configuration of a node whose data is in {@code folder/data}. */
    Path configure(Path folder, Optional<SandboxServer> mysql) throws IOException {
        // The advertised address must match the archived Raft membership. The only member never connects to itself,
        // so it can listen on any port.
        String address = "127.0.0.1:" + (isMysql() ? 15870 : 28151);
        ObjectNode settings = new ObjectMapper()
                .createObjectNode()
                .put("ListenAddress", "127.0.0.1:0")
                .put("BackendDB", isMysql() ? "mysql" : "sqlite")
                .put("SQLite3DataFile", folder.resolve("data/quorate.db").toString())
                .put("MySQLTopologyUser", "quorate")
                .put("MySQLTopologyPassword", "quorate")
                .put("MySQLHostnameResolveMethod", "none")
                .put("DiscoverByShowSlaveHosts", true)
                .put("InstancePollSeconds", 1);
        if (!isOfFirstRelease() && !isRaft()) {
            settings.put("LogMode", name().contains("SHARED") ? "shared" : "single");
        }
        if (hasWorkInProgress()) {
            settings.put("AuthenticationMethod", "users")
                    .put("SessionSecret", SampleUsers.DEFAULT.sessionSecret())
                    .put("APITokenMaxDays", 3650)
                    .put("ReplicationCredentialsQuery", "SELECT 'repl', 'repl'");
            settings.putObject("Users").put("admin", PasswordHashes.hash("admin-password", 4));
            settings.putObject("UserRoles").put("admin", "admin");
            // The first hook stops a takeover job. The second keeps a copy running until the node shuts down.
            settings.putArray("PreGracefulTakeoverProcesses").add("exit 1");
            settings.putArray("CopyProcesses").add("sleep 60");
        }
        if (isLossless()) {
            settings.put("Durability", "lossless").put("DurabilityOnTooFewReplicas", "continue");
        }
        if (isRaft()) {
            settings.put("RaftEnabled", true)
                    .put("NodeId", "n1")
                    .put("RaftAdvertise", address)
                    .put("RaftBind", "127.0.0.1:" + FreePort.allocate())
                    .put("RaftDataDir", folder.resolve("data").toString())
                    .put("RaftKeepEntries", 0);
        }
        if (isMysql()) {
            SandboxServer backend = mysql.orElseThrow();
            settings.put("MySQLOrchestratorHost", "127.0.0.1")
                    .put("MySQLOrchestratorPort", backend.port())
                    .put("MySQLOrchestratorDatabase", schema())
                    .put("MySQLOrchestratorUser", schema())
                    .put("MySQLOrchestratorPassword", "secret");
            backend.execute(
                    "CREATE DATABASE " + schema(),
                    "CREATE USER " + schema() + " IDENTIFIED BY 'secret'",
                    "GRANT ALL ON " + schema() + ".* TO " + schema());
        }
        Files.createDirectories(folder.resolve("data"));
        return Files.writeString(folder.resolve("quorate.json"), settings.toString());
    }

    /** Sends an HTTP request to the node as {@code admin}, asserts that it succeeds, and returns the response body. */
    static String send(InetSocketAddress node, String method, String path, String body)
            throws IOException, InterruptedException {
        return new String(download(node, method, path, body), StandardCharsets.UTF_8);
    }

    /** Like {@link #send}, for a body that is not text. */
    static byte[] download(InetSocketAddress node, String method, String path, String body)
            throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.getPort() + path))
                .header("Content-Type", "application/json")
                .header("Authorization", SampleUsers.basic("admin").value())
                .timeout(Duration.ofSeconds(60))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<byte[]> response = HTTP.send(request, HttpResponse.BodyHandlers.ofByteArray());
        assertThat(response.statusCode())
                .as("%s: %s", path, new String(response.body(), StandardCharsets.UTF_8))
                .isBetween(200, 299);
        return response.body();
    }
}
