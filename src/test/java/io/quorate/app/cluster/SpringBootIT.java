package io.quorate.app.cluster;

import static io.quorate.app.cluster.NodeConfigFile.jsonString;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.WriteProbeFixtures;
import io.quorate.client.ClientTls;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A stock Spring Boot application with Flyway, Liquibase and JPA, built outside the checkout. It uses the packaged driver
 * against three nodes with HTTPS, and knows of Quorate only through its URL. Maven downloads its dependencies.
 */
@Tag("long")
class SpringBootIT {

    private static final int TAKEOVERS = Integer.getInteger("driver.takeovers", 6);

    /** Generous, so that a busy machine aborts no transaction. */
    private static final String DRAIN_MILLIS = System.getProperty("driver.drainMillis", "15000");

    @TempDir
    private Path folder;

    @SuppressWarnings("NullAway.Init") // The test starts it.
    private Process application;

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void takeoversRaiseNoErrorAndRequestsResumeAfterAFailover() throws Exception {
        Commands.run("cp", "-r", "src/test/resources/packaging/spring-boot/.", folder.toString());
        Commands.run(
                "env",
                "-u",
                "MAVEN_ARGS",
                "mvn",
                "--batch-mode",
                "--quiet",
                "--file",
                folder + "/pom.xml",
                "compile",
                Distribution.mavenPlugin("maven-dependency-plugin") + ":copy-dependencies");
        NodeOptions options = NodeOptions.fromClasspath()
                .with("UseSSL", "true")
                .with("InstancePollSeconds", "1")
                .with("ProxyDrainMilliseconds", DRAIN_MILLIS)
                .with("ReplicationCredentialsQuery", jsonString("SELECT 'repl', 'repl'"))
                .with("DetectClusterAliasQuery", jsonString("SELECT 'shop'"));
        try (MonitoredCluster cluster = new MonitoredCluster(
                TestServers.topology(ServerDistribution.MYSQL_8_4), "quorate-recommended.conf.json", options)) {
            start(cluster);
            application = startApplication(cluster);
            try {
                failOver(cluster, takeOver(cluster));
            } finally {
                application.destroyForcibly().waitFor();
                System.out.println(Files.readString(folder.resolve("application.log")));
            }
        }
    }

    private SandboxServer takeOver(MonitoredCluster cluster) {
        List<SandboxServer> servers = cluster.servers().servers();
        awaitRequests(cluster);
        counter("gap");
        for (int i = 1; i <= TAKEOVERS; i++) {
            SandboxServer target = servers.get(i % servers.size());
            Optional<PlainHttp.Response> response = cluster.raftCluster()
                    .leader()
                    .get("/api/graceful-master-takeover-auto/shop/127.0.0.1/" + target.port());
            response.ifPresent(
                    answer -> assertThat(answer.status()).as(answer.body()).isEqualTo(200));
            cluster.awaitReady(target);
            awaitRequests(cluster);
            assertThat(counter("errors")).as("errors after takeover %d", i).isZero();
        }
        System.out.println("Longest gap in " + TAKEOVERS + " takeovers and " + counter("writes") + " requests: "
                + counter("gap") + " ms");
        return servers.get(TAKEOVERS % servers.size());
    }

    private void failOver(MonitoredCluster cluster, SandboxServer primary) {
        primary.kill();
        awaitRequests(cluster);
        long errors = counter("errors");
        awaitRequests(cluster);

        assertThat(counter("errors")).isEqualTo(errors);
        System.out.println("Longest gap in the failover: " + counter("gap") + " ms, with " + errors + " errors");
        long writes = counter("writes");
        SandboxServer successor = cluster.servers().servers().stream()
                .filter(server -> server.isRunning() && !server.reportsReadOnly())
                .findFirst()
                .orElseThrow();
        assertThat(Long.parseLong(successor
                        .queryOne("SELECT COUNT(*) FROM orders.purchase")
                        .orElseThrow()))
                .isGreaterThanOrEqualTo(5 * writes);
        assertThat(successor.queryOne("SELECT COUNT(*) FROM orders.note")).contains("0");
    }

    private void start(MonitoredCluster cluster) throws IOException, InterruptedException {
        Certificates certificates = new Certificates(folder);
        certificates.createAuthority("ca");
        for (ClusterNode node : cluster.raftCluster().nodes()) {
            Certificates.IssuedCertificate issued = certificates.issue(
                    "ca", "node" + node.number(), "IP:" + node.httpAddress().getHostString());
            node.configFile()
                    .set("HTTPAdvertise", jsonString("https://" + address(node)))
                    .set("SSLCertFile", jsonString(issued.certificate().toString()))
                    .set("SSLPrivateKeyFile", jsonString(issued.key().toString()))
                    .set("SSLCAFile", jsonString(issued.authority().toString()));
            node.useTls(ClientTls.trusting(issued.authority(), ""));
        }
        cluster.servers()
                .primary()
                .execute(
                        "GRANT INSERT ON mysql.plugin TO quorate@'%'",
                        "CREATE DATABASE orders",
                        "CREATE USER app@'%' IDENTIFIED BY 'app'",
                        "GRANT ALL ON orders.* TO app@'%'");
        WriteProbeFixtures.prepare(cluster.servers().primary());
        cluster.start(ClusterNode::start);
    }

    private Process startApplication(MonitoredCluster cluster) throws IOException {
        String nodes = cluster.raftCluster().nodes().stream()
                .map(SpringBootIT::address)
                .collect(Collectors.joining(","));
        String classPath = Stream.of("client", "jdbc")
                .map(library -> "%s/io/quorate/quorate-%2$s/%3$s/quorate-%2$s-%3$s.jar"
                        .formatted(Distribution.clientRepository().toAbsolutePath(), library, Distribution.VERSION))
                .collect(Collectors.joining(":", "target/classes:target/dependency/*:", ""));
        return new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        classPath,
                        "example.Shop",
                        "--spring.datasource.url=jdbc:quorate:mysql://" + nodes
                                + "/shop/orders?sslMode=REQUIRED&quorateReadReplicas=true&quorateCaFile="
                                + folder.resolve("ca.crt"),
                        "--spring.datasource.username=app",
                        "--spring.datasource.password=app",
                        // Liquibase runs first, so the database is not empty.
                        "--spring.flyway.baseline-on-migrate=true",
                        "--spring.flyway.baseline-version=0",
                        "--spring.liquibase.analytics-enabled=false")
                .directory(folder.toFile())
                .redirectOutput(folder.resolve("application.log").toFile())
                .start();
    }

    private static String address(ClusterNode node) {
        return node.httpAddress().getHostString() + ":" + node.httpAddress().getPort();
    }

    private void awaitRequests(MonitoredCluster cluster) {
        long writes = counter("writes");
        long reads = counter("replicaReads");
        cluster.raftCluster()
                .await(
                        "the application writes, and reads on a replica",
                        () -> counter("writes") > writes + 80 && counter("replicaReads") > reads + 8);
    }

    private long counter(String name) {
        try {
            Writer input = application.outputWriter();
            input.write(name + "\n");
            input.flush();
            BufferedReader answers = application.errorReader();
            for (String line = answers.readLine(); line != null; line = answers.readLine()) {
                if (line.startsWith(name + "=")) {
                    return Long.parseLong(line.substring(name.length() + 1));
                }
                System.out.println(line);
            }
            throw new AssertionError("the application has ended");
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
