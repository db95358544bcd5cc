package io.quorate.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.sun.net.httpserver.HttpServer;
import io.quorate.app.settings.Features;
import io.quorate.config.keys.TopologyKeys;
import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A rotation's use of the set-up folder and of the nodes' API. */
class RotationSetupTest {

    private static final List<String> NODES = List.of("n1", "n2", "n3");

    private SetupFolder folder;
    private RotationFiles files;

    @BeforeEach
    void writeFolder(@TempDir Path parent) throws Exception {
        folder = new SetupFolder(parent.resolve("setup"), Features.configEnvironment());
        new NewInstallation(
                        NODES.stream().map(node -> new NodeName(node, "")).toList(),
                        List.of(),
                        "admin",
                        "quorate",
                        Optional.empty(),
                        List.of(),
                        NewInstallation.OnTooFewReplicas.BLOCK)
                .write(folder, Instant.now());
        files = new RotationFiles(folder, MySqlAccount.REPLICATION);
    }

    @Test
    void resumesAfterOnlySomeFilesWereWritten() throws IOException {
        Secret password = files.begin();
        Files.writeString(files.passwordFile("n1"), password.reveal() + "\n");

        files.requireRotatable();
        assertThat(files.pendingPassword()).contains(password);
        assertThat(files.giveToNodes(password).replaced())
                .containsExactly(files.passwordFile("n2"), files.passwordFile("n3"));

        files.addSwitchedChannel("db2");
        files.end();
        assertThat(files.pendingPassword()).isEmpty();
        assertThat(files.begin()).isNotEqualTo(password);
        assertThat(files.switchedChannels()).isEmpty();
    }

    @Test
    void refusesADamagedPassword() throws IOException {
        files.begin();
        for (String damaged : List.of("", "short", "x".repeat(31) + "'")) {
            Files.writeString(folder.root().resolve("rotation/replication-password"), damaged);
            assertThatIllegalArgumentException().isThrownBy(files::pendingPassword);
        }
    }

    @Test
    void refusesAConfigurationThatTheNewPasswordWouldNotReach() throws IOException {
        Path file = folder.configuration("n3");
        ConfigText original = ConfigText.read(file);
        for (ConfigText edited : List.of(
                original.with(TopologyKeys.REPLICATION_PASSWORD, "literal"),
                original.with(TopologyKeys.REPLICATION_USER, "other"),
                original.with(TopologyKeys.MYSQL_TOPOLOGY_USER, "quorate_replication"),
                original.with(TopologyKeys.REPLICATION_CREDENTIALS_QUERY, "SELECT 1"))) {
            Files.writeString(file, edited.text());
            assertThatIllegalArgumentException()
                    .isThrownBy(files::requireRotatable)
                    .withMessageStartingWith("cannot rotate");
        }
    }

    @Test
    void everyMemberMustConfirmThePassword() throws Exception {
        Map<String, String> replies = new HashMap<>();
        replies.put("/n1/api/v2/nodes", "{'nodes': [{'id': 'n1'}, {'id': 'n2'}, {'id': 'n3'}]}");
        NODES.forEach(node -> replies.put(
                "/" + node + "/api/v2/password-check", "{'node': '" + node + "', 'keys': ['ReplicationPassword']}"));

        assertThat(nodesWithout(replies, "n1", "n2", "n3")).isEmpty();
        assertThat(nodesWithout(replies, "removed", "n1", "n2", "n3")).isEmpty();
        assertThat(nodesWithout(replies, "n1", "n2")).singleElement().asString().contains("n3");
        assertThat(nodesWithout(replies, "n1", "n1", "n1")).hasSize(2);

        replies.put("/n3/api/v2/password-check", "{'node': 'n3', 'keys': ['MySQLTopologyPassword']}");
        assertThat(nodesWithout(replies, "n1", "n2", "n3"))
                .singleElement()
                .asString()
                .contains("n3");
        replies.remove("/n3/api/v2/password-check");
        assertThat(nodesWithout(replies, "n1", "n2", "n3")).isNotEmpty();
    }

    @Test
    void readsEveryPageOfServers() throws Exception {
        HttpServer server = serve(Map.of(
                "/n1/api/v2/instances", "{'items': [{'key': 'db1:3306'}], 'next': '/api/v2/instances?cursor=c'}",
                "/n1/api/v2/instances?cursor=c", "{'items': [{'key': 'db2:3306'}], 'next': null}"));
        try {
            assertThat(nodes(server, "n1").servers())
                    .extracting(RunningNodes.KnownServer::key)
                    .containsExactly(new InstanceKey("db1", 3306), new InstanceKey("db2", 3306));
        } finally {
            server.stop(0);
        }
    }

    private List<String> nodesWithout(Map<String, String> replies, String... listed) throws Exception {
        HttpServer server = serve(Map.copyOf(replies));
        try {
            return nodes(server, listed).nodesWithout(MySqlAccount.REPLICATION, Secret.of("new"));
        } finally {
            server.stop(0);
        }
    }

    private RunningNodes nodes(HttpServer server, String... listed) throws IOException {
        return new RunningNodes(
                folder,
                Map.of(
                        "QUORATE_API",
                        Stream.of(listed)
                                .map(node -> "http://127.0.0.1:"
                                        + server.getAddress().getPort() + "/" + node)
                                .collect(Collectors.joining(" "))));
    }

    private static HttpServer serve(Map<String, String> replies) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            String reply = replies.getOrDefault(
                    exchange.getRequestURI().toString(),
                    replies.getOrDefault(exchange.getRequestURI().getPath(), "{}"));
            exchange.sendResponseHeaders(reply.equals("{}") ? 404 : 200, 0);
            exchange.getResponseBody().write(reply.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        server.start();
        return server;
    }
}
