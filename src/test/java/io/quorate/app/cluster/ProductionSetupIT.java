package io.quorate.app.cluster;

import static io.quorate.app.cluster.DocumentedCommandShell.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.Rotation;
import io.quorate.base.tls.Pem;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Types the commands of docs/deployment.md, unchanged, on {@link ProductionHosts}. */
@Tag(Rotation.TAG)
class ProductionSetupIT {

    private static final Pattern STATEMENT = Pattern.compile("(?m)^for (?s:.*?)^done$|^.+$");
    private static final Pattern COPYING_OR_STARTING = Pattern.compile("(?s)(for|scp|ssh) .*");
    private static final String LOGIN = ". quorate-setup/admin.env\n";
    private static final int RESTART_NEEDED = 3;

    @TempDir
    private Path folder;

    private ProductionHosts hosts;

    @BeforeEach
    void requireTools() {
        hosts = new ProductionHosts(folder);
        NamespaceNetwork.unavailabilityReason().ifPresent(Assumptions::abort);
        List.of("dpkg", "script", "curl", "openssl", "haproxy", "prometheus-alertmanager")
                .forEach(Distribution::assumeInstalled);
        Distribution.debianPackage();
    }

    @AfterEach
    void stopHosts() throws Exception {
        hosts.close();
    }

    @Test
    void thePageHasAtMostEightCommands() throws IOException {
        List<String> statements = statements(ManualPage.read("docs/deployment.md"));

        assertThat(statements.stream()
                        .filter(COPYING_OR_STARTING.asMatchPredicate().negate())
                        .distinct())
                .allMatch(command -> command.matches("(quorate|quorate-client|\\.) [^;&|>]*"))
                .hasSizeBetween(1, 8);
    }

    @Test
    void mySqlGoesFromEmptyServersToADrillAndAFailover() throws Exception {
        followThePage(ServerDistribution.MYSQL_8_4);
        failOverAndRejoin();
    }

    @Test
    @Tag("long")
    void mariaDbDoesTheSameAndTheNodesCanBeMaintained() throws Exception {
        followThePage(ServerDistribution.MARIADB_11_4);
        failOverAndRejoin();
        renewCertificates();
        addANode();
        balanceOverTheNodes();
    }

    private void followThePage(ServerDistribution distribution) throws Exception {
        TestServers.sandbox(distribution);
        hosts.start(distribution);
        String login = "";
        boolean hasPrepared = false;
        for (String statement : statements(ManualPage.read("docs/deployment.md"))) {
            String script = login + statement;
            if (statement.startsWith(". ")) {
                login = statement + "\n";
            } else if (statement.startsWith("quorate prepare") && !hasPrepared) {
                hasPrepared = true;
                run(script, RESTART_NEEDED);
            } else if (statement.equals("quorate-client status")) {
                eventually(() -> run(script, 0));
            } else {
                run(script, 0);
                if (statement.contains("enable --now quorate")) {
                    awaitNodes(ProductionHosts.NODES);
                }
            }
        }

        eventually(() -> client("status"));
        JsonNode drill = json(client("readiness shop --output json")).findValue("lastDrill");
        assertThat(drill.path("verdict").asText()).isEqualTo("passed");
        assertThat(drill.path("route").asText()).contains("lb1.example.com:3306");
        assertThat(drill.path("acknowledgedWrites").asLong()).isPositive();
        assertThat(drill.path("errors").asLong(-1)).isZero();
        assertThat(drill.path("lostRows").asLong(-1)).isZero();
        assertThat(run("curl -fsS http://alerts.example.com:9093/metrics", 0))
                .containsPattern("alertmanager_alerts_received_total\\{status=\"firing\",version=\"v2\"} [1-9]");
        assertThat(run(
                        "curl -s -o /dev/null -w %{http_code} --cacert quorate-setup/ca.crt"
                                + " https://node2.example.com:3000/api/clusters",
                        0))
                .isEqualTo("401");
        assertThat(askRuntimeApiFrom("node1")).contains("Name: HAProxy");
        assertThat(askRuntimeApiFrom("db1"))
                .as("the runtime API's answer to a host that is not a node")
                .isEmpty();
    }

    /** The exit status of curl depends on when HAProxy closes the connection, so only the output counts. */
    private String askRuntimeApiFrom(String host) {
        return hosts.runOn(host, "echo 'show info' | curl -s --max-time 30 telnet://lb1.example.com:9999")
                .output();
    }

    private void failOverAndRejoin() throws Exception {
        writeThroughProxy("CREATE DATABASE before_failover");
        hosts.server("db1").kill();
        eventually(() -> assertThat(writableServers()).hasSize(1));
        eventually(() -> writeThroughProxy("CREATE DATABASE IF NOT EXISTS after_failover"));

        hosts.server("db1").start();

        for (String name : ProductionHosts.SERVERS) {
            eventually(() -> assertThat(hosts.server(name)
                            .queryOne("SELECT COUNT(*) FROM information_schema.schemata"
                                    + " WHERE schema_name LIKE '%failover'"))
                    .as(hosts::logs)
                    .contains("2"));
        }
        assertThat(writableServers()).hasSize(1).doesNotContain(hosts.server("db1"));
        client("ack-cluster-recoveries shop --reason test");
        eventually(() -> client("status"));
    }

    private void renewCertificates() throws Exception {
        Path certificate = hosts.file("node2", "/etc/quorate/node.crt");
        String before = Files.readString(certificate);
        for (String statement : statements(ManualPage.read("docs/security.md").section("Renew the certificates"))) {
            run(statement, 0);
        }

        assertThat(certificate).content().isNotEqualTo(before);
        String renewed = Base64.getEncoder()
                .encodeToString(Pem.certificates(certificate).get(0).getEncoded());
        eventually(() -> assertThat(run(
                                "openssl s_client -verify_return_error -x509_strict -CAfile quorate-setup/ca.crt"
                                        + " -connect node2.example.com:3000 </dev/null",
                                0)
                        .replace("\n", ""))
                .contains(renewed));
        client("status");
    }

    private void addANode() throws Exception {
        ManualPage page = ManualPage.read("docs/deployment.md");
        hosts.installPackage(ProductionHosts.SPARE_NODE);
        run("quorate init --add node4.example.com", 0);
        run(page.section("3. Configure HAProxy").codeBlocks("sh").get(0), 0);
        run(
                page.section("4. Start the nodes")
                        .codeBlocks("sh")
                        .get(0)
                        .replaceFirst("in node1.*;", "in node4.example.com;"),
                0);
        awaitNodes(List.of(ProductionHosts.SPARE_NODE));
        eventually(() -> assertThat(voters()).hasSize(4));

        // The other nodes do not list the new one, and must keep it when they restart.
        for (String node : ProductionHosts.NODES) {
            run("ssh root@" + node + ".example.com systemctl restart quorate", 0);
            awaitNodes(List.of(node));
        }
        run(LOGIN + "quorate raft remove node3.example.com", 0);

        eventually(() -> assertThat(voters()).hasSize(3).anyMatch(voter -> voter.startsWith("node4")));
        eventually(() -> client("status"));
    }

    private void balanceOverTheNodes() throws Exception {
        String page = ManualPage.read("docs/high-availability.md").text();
        int start = page.indexOf("listen quorate\n");
        Files.writeString(
                hosts.file(ProductionHosts.PROXY, "/etc/haproxy/haproxy.cfg"),
                page.substring(start, page.indexOf("```", start)),
                StandardOpenOption.APPEND);
        run("""
                scp quorate-setup/ca.crt root@lb1.example.com:/etc/haproxy/quorate-ca.crt
                ssh root@lb1.example.com systemctl restart haproxy
                """, 0);
        run(LOGIN + "quorate raft prefer node2.example.com:10008 100", 0);

        eventually(() -> run(
                "curl -fsS --cacert quorate-setup/ca.crt --connect-to ::lb1.example.com:443"
                        + " https://node2.example.com/api/leader-check",
                0));
    }

    private List<String> voters() throws Exception {
        return run(LOGIN + "quorate raft status", 0)
                .lines()
                .filter(line -> line.matches("node\\d\\S+ .* (leader|voter) +active .*"))
                .toList();
    }

    /** A person needs longer to type the next command than the nodes need to start. */
    private void awaitNodes(List<String> nodes) {
        for (String node : nodes) {
            eventually(() -> run(
                    "curl -fsS --cacert quorate-setup/ca.crt https://" + node + ".example.com:3000/api/raft-health",
                    0));
        }
    }

    private List<SandboxServer> writableServers() {
        List<SandboxServer> writable = new ArrayList<>();
        for (String name : ProductionHosts.SERVERS) {
            if (hosts.server(name).isRunning() && !hosts.server(name).reportsReadOnly()) {
                writable.add(hosts.server(name));
            }
        }
        return writable;
    }

    private void writeThroughProxy(String sql) {
        String url = "jdbc:mysql://" + hosts.address(ProductionHosts.PROXY) + ":3306/?socketTimeout=30000";
        try (Connection connection = DriverManager.getConnection(url, "root", "");
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw new AssertionError(hosts.logs(), e);
        }
    }

    private String client(String arguments) throws Exception {
        return run(LOGIN + "quorate-client " + arguments, 0);
    }

    private String run(String script, int expectedStatus) throws IOException, InterruptedException {
        Commands.Outcome outcome = hosts.type(script);
        assertThat(outcome.status())
                .as(() -> script + "\n" + outcome.output() + "\n" + hosts.logs())
                .isEqualTo(expectedStatus);
        return outcome.output();
    }

    private static JsonNode json(String text) throws IOException {
        return new ObjectMapper().readTree(text);
    }

    private static List<String> statements(ManualPage page) {
        return page.codeBlocks("sh").stream()
                .flatMap(block -> STATEMENT.matcher(block).results())
                .map(match -> match.group())
                .toList();
    }
}
