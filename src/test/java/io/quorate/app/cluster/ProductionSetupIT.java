package io.quorate.app.cluster;

import static io.quorate.app.cluster.DocumentedCommandShell.eventually;
import static io.quorate.app.cluster.ProductionPage.LOGIN;
import static io.quorate.app.cluster.ProductionPage.statements;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.Rotation;
import io.quorate.base.tls.Pem;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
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

    private static final Pattern COPYING_OR_STARTING = Pattern.compile("(?s)(for|scp|ssh) .*");

    @TempDir
    private Path folder;

    private ProductionHosts hosts;
    private ProductionPage page;

    @BeforeEach
    void requireTools() {
        hosts = new ProductionHosts(folder);
        page = new ProductionPage(hosts);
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
        List<String> statements = statements(ServerDistribution.MYSQL_8_4);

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
        List.of("sshd", "mariadb-backup").forEach(Distribution::assumeInstalled);
        // The version of Debian's mariadb-backup.
        followThePage(ServerDistribution.MARIADB_10_11);
        failOverAndRejoin();
        rebuildTheFormerPrimary();
        changeOneNodeOnly();
        renewCertificates();
        addANode();
        balanceOverTheNodes();
    }

    private void followThePage(ServerDistribution distribution) throws Exception {
        page.follow(distribution);

        JsonNode drill = json(page.client("readiness shop --output json")).findValue("lastDrill");
        assertThat(drill.path("verdict").asText()).isEqualTo("passed");
        assertThat(drill.path("route").asText()).contains("lb1.example.com:3306");
        assertThat(drill.path("acknowledgedWrites").asLong()).isPositive();
        assertThat(drill.path("errors").asLong(-1)).isZero();
        assertThat(drill.path("lostRows").asLong(-1)).isZero();
        assertThat(page.run("curl -fsS http://alerts.example.com:9093/metrics", 0))
                .containsPattern("alertmanager_alerts_received_total\\{status=\"firing\",version=\"v2\"} [1-9]");
        assertThat(page.run(
                        "curl -s -o /dev/null -w %{http_code} --cacert quorate-setup/ca.crt"
                                + " https://node2.example.com:3000/api/clusters",
                        0))
                .isEqualTo("401");
        assertThat(askRuntimeApi("-cert /etc/quorate/node.crt -key /etc/quorate/node.key"))
                .contains("Name: HAProxy");
        assertThat(askRuntimeApi("")).as("the answer without a certificate").doesNotContain("Name: HAProxy");
    }

    /** The exit status depends on how HAProxy closes the connection, so only the output counts. */
    private String askRuntimeApi(String options) {
        return hosts.runOn(
                        "node1",
                        "echo 'show info' | timeout 30 openssl s_client -quiet -connect lb1.example.com:9999 "
                                + options)
                .output();
    }

    private void failOverAndRejoin() throws Exception {
        hosts.server("db1").execute("CREATE USER shop IDENTIFIED BY 'shop'", "GRANT CREATE ON *.* TO shop");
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
        page.client("ack-cluster-recoveries shop --reason test");
        eventually(() -> page.client("status"));
    }

    private void rebuildTheFormerPrimary() throws Exception {
        SandboxServer server = hosts.server("db1");
        server.execute("SET SESSION sql_log_bin = 0", "DROP DATABASE before_failover");
        page.client("stop-replica db1.example.com:3306");

        Commands.Outcome outcome = page.rebuild("db1", "quorate-client rebuild db1.example.com:3306 --erase");

        assertThat(outcome.status()).as(outcome.output()).isZero();
        assertThat(server.queryOne("SHOW DATABASES LIKE 'before_failover'")).isPresent();
        eventually(() -> page.client("status"));
    }

    private void changeOneNodeOnly() throws Exception {
        Path file = hosts.file("node3", PackagedService.CONFIGURATION_FILE);
        String original = Files.readString(file);
        String reload = "ssh root@node3.example.com systemctl reload quorate";

        Files.writeString(file, original.replace("\"Durability\":", "\"RepairReplication\": false, \"Durability\":"));
        page.run(reload, 0);
        Files.writeString(file, "{");
        page.run(reload, 1);
        eventually(() -> assertThat(hosts.type(LOGIN + "quorate-client status --output json")
                        .output())
                .contains("\"reload_failed\"", "\"settings_differ\"", "RepairReplication"));

        Files.writeString(file, original);
        page.run(reload, 0);
        eventually(() -> page.client("status"));
    }

    private void renewCertificates() throws Exception {
        Path certificate = hosts.file("node2", "/etc/quorate/node.crt");
        String before = Files.readString(certificate);
        for (String statement : statements(ManualPage.read("docs/security.md").section("Renew the certificates"))) {
            page.run(statement, 0);
        }

        assertThat(certificate).content().isNotEqualTo(before);
        String renewed = Base64.getEncoder()
                .encodeToString(Pem.certificates(certificate).get(0).getEncoded());
        eventually(() -> assertThat(page.run(
                                "openssl s_client -verify_return_error -x509_strict -CAfile quorate-setup/ca.crt"
                                        + " -connect node2.example.com:3000 </dev/null",
                                0)
                        .replace("\n", ""))
                .contains(renewed));
        page.client("status");
    }

    private void addANode() throws Exception {
        ManualPage manual = ManualPage.read("docs/deployment.md");
        hosts.installPackage(ProductionHosts.SPARE_NODE);
        page.run("quorate init --add node4.example.com", 0);
        page.run(
                statements(manual).stream()
                        .filter(statement -> statement.startsWith("quorate prepare"))
                        .findFirst()
                        .orElseThrow()
                        .replace(" --replicate", ""),
                0);
        page.run(
                manual.section("4. Start the nodes")
                        .codeBlocks("sh")
                        .get(0)
                        .replaceFirst("in node1.*;", "in node4.example.com;"),
                0);
        page.awaitNodes(List.of(ProductionHosts.SPARE_NODE));
        eventually(() -> assertThat(voters()).hasSize(4));

        // The other nodes do not list the new one, and must keep it when they restart.
        for (String node : ProductionHosts.NODES) {
            page.run("ssh root@" + node + ".example.com systemctl restart quorate", 0);
            page.awaitNodes(List.of(node));
        }
        page.run(LOGIN + "quorate raft remove node3.example.com", 0);

        eventually(() -> assertThat(voters()).hasSize(3).anyMatch(voter -> voter.startsWith("node4")));
        eventually(() -> page.client("status"));
    }

    private void balanceOverTheNodes() throws Exception {
        String text = ManualPage.read("docs/high-availability.md").text();
        int start = text.indexOf("listen quorate\n");
        Files.writeString(
                hosts.file(ProductionHosts.PROXY, "/etc/haproxy/haproxy.cfg"),
                text.substring(start, text.indexOf("```", start)),
                StandardOpenOption.APPEND);
        page.run("""
                scp quorate-setup/ca.crt root@lb1.example.com:/etc/haproxy/quorate-ca.crt
                ssh root@lb1.example.com systemctl restart haproxy
                """, 0);
        page.run(LOGIN + "quorate raft prefer node2.example.com:10008 100", 0);

        eventually(() -> page.run(
                "curl -fsS --cacert quorate-setup/ca.crt --connect-to ::lb1.example.com:443"
                        + " https://node2.example.com/api/leader-check",
                0));
    }

    private List<String> voters() throws Exception {
        return page.run(LOGIN + "quorate raft status", 0)
                .lines()
                .filter(line -> line.matches("node\\d\\S+ .* (leader|voter) +active .*"))
                .toList();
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
        try (Connection connection = DriverManager.getConnection(url, "shop", "shop");
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw new AssertionError(hosts.logs(), e);
        }
    }

    private static JsonNode json(String text) throws IOException {
        return new ObjectMapper().readTree(text);
    }
}
