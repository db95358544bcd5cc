package io.quorate.app.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs nodes from a read-only installation of the tarball, as a user without a home directory. Also tests the packaged
 * client library and JDBC driver against those nodes.
 */
class TarballIT {

    private static final String INSTALLATION_DIRECTORY = "/opt/with space/quorate";

    @Test
    void tarballNodesFailOverAndServeTheClientLibraryAcrossALeaderChange(@TempDir Path project)
            throws IOException, URISyntaxException {
        try (PrivateRoot root = new PrivateRoot()) {
            root.unpackTarball(INSTALLATION_DIRECTORY);
            root.run("root", "test ! -e '" + Path.of("pom.xml").toRealPath() + "'; ! command -v mvn javac");
            ConsumerProject consumer = new ConsumerProject(project);
            assertThat(consumer.dependencies())
                    .containsExactlyInAnyOrder(
                            "quorate-jdbc.jar",
                            "quorate-client.jar",
                            "jackson-databind.jar",
                            "jackson-core.jar",
                            "jackson-annotations.jar");

            NodeOptions options = new NodeOptions(
                    root.command("nobody", Distribution.JAVA_OPTIONS, INSTALLATION_DIRECTORY + "/bin/quorate"),
                    Map.of("DetectClusterAliasQuery", NodeConfigFile.jsonString("SELECT 'shop'")));
            try (MonitoredCluster monitoredCluster = new MonitoredCluster(
                    TestServers.topology(ServerDistribution.MYSQL_8_0), "quorate-raft.conf.json", options)) {
                QuorateCluster quorateCluster = monitoredCluster.raftCluster();
                for (ClusterNode node : quorateCluster.nodes()) {
                    Files.createDirectories(node.dataFolder());
                }
                root.shareDirectory(
                        quorateCluster.node(0).dataFolder().resolve("../..").normalize(), "nobody");
                monitoredCluster.start(ClusterNode::start);
                String nodeUrls =
                        quorateCluster.nodes().stream().map(TarballIT::url).collect(Collectors.joining(" "));

                SandboxServer primary = PackagedFailover.killPrimaryAndAwaitFailover(
                        monitoredCluster.servers(), quorateCluster::logTails);
                monitoredCluster.awaitRecovery(monitoredCluster.servers().primary(), primary);
                assertThat(root.run(
                                "nobody",
                                "'%s/bin/quorate-client' -U '%s' all-instances"
                                        .formatted(INSTALLATION_DIRECTORY, nodeUrls)))
                        .contains(primary.key().toString());

                primary.execute("CREATE USER app@'%'");
                String location = "://" + nodeUrls.replace("http://", "").replace(' ', ',') + "/shop?user=app";
                assertThat(consumer.primaryPort(com.mysql.cj.jdbc.Driver.class, "jdbc:quorate:mysql" + location))
                        .isEqualTo(String.valueOf(primary.port()));
                assertThat(consumer.primaryPort(
                                org.mariadb.jdbc.Driver.class,
                                "jdbc:quorate:mariadb" + location + "&sslMode=disable&allowPublicKeyRetrieval=true"))
                        .isEqualTo(String.valueOf(primary.port()));

                tagAcrossALeaderChange(
                        consumer.startTagger(nodeUrls, primary.key().toString()), quorateCluster);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"client, QuorateClient", "jdbc, QuorateDriver"})
    void aLibraryHasSourcesAndJavadocAndOnlyItsOwnPackage(String library, String className) throws IOException {
        String folder = "io/quorate/" + library + "/";
        assertThat(entries(artifact(library, ".jar")))
                .contains(folder + className + ".class")
                .allMatch(name -> name.startsWith(folder) || name.startsWith("META-INF/"));
        assertThat(entries(artifact(library, "-sources.jar"))).contains(folder + className + ".java");
        assertThat(entries(artifact(library, "-javadoc.jar"))).contains(folder + className + ".html");
        try (JarFile jar = new JarFile(artifact(library, ".jar").toFile())) {
            Attributes manifest = jar.getManifest().getMainAttributes();
            assertThat(manifest.getValue("Automatic-Module-Name")).isEqualTo("io.quorate." + library);
            assertThat(manifest.getValue("Implementation-Version")).isEqualTo(Distribution.VERSION);
        }
    }

    @Test
    void theServerAndTheClientContainNoJdbcDriver() throws IOException {
        for (Path jar : List.of(
                artifact("client", ".jar"), Path.of("target/quorate.jar"), Path.of("target/quorate-client.jar"))) {
            assertThat(entries(jar))
                    .as(jar.toString())
                    .noneMatch(name -> name.startsWith("io/quorate/jdbc/") || name.endsWith("/java.sql.Driver"));
        }
    }

    @Test
    void everyLibraryHasALicenceNotice(@TempDir Path folder) throws IOException {
        Commands.run("tar", "-xzf", Distribution.tarball().toString(), "-C", folder.toString(), "--strip-components=1");
        List<String> notices = Files.readAllLines(folder.resolve("THIRD-PARTY-NOTICES"));
        try (Stream<Path> jars = Files.list(folder.resolve("lib/third-party"))) {
            assertThat(jars.map(jar -> jar.getFileName().toString()))
                    .isNotEmpty()
                    .allMatch(notices::contains);
        }
        Path unknownJar = Files.copy(folder.resolve("lib/quorate-client.jar"), folder.resolve("unknown-1.jar"));
        assertThat(Commands.succeeds("packaging/licenses/notices", unknownJar.toString()))
                .isFalse();
    }

    private static void tagAcrossALeaderChange(Process consumer, QuorateCluster quorateCluster) throws IOException {
        try {
            assertThat(tag(consumer, "a=before")).endsWith(" [a=before]");
            ClusterNode leader = quorateCluster.leader();
            leader.kill();
            assertThat(tag(consumer, "b=after"))
                    .endsWith(" [a=before, b=after]")
                    .doesNotStartWith(url(leader));
        } finally {
            consumer.destroyForcibly();
        }
    }

    private static String tag(Process consumer, String tag) throws IOException {
        consumer.outputWriter(UTF_8).append(tag).append('\n').flush();
        return consumer.inputReader(UTF_8).readLine();
    }

    private static String url(ClusterNode node) {
        return "http://" + node.httpAddress().getHostString() + ":"
                + node.httpAddress().getPort();
    }

    private static Path artifact(String library, String suffix) {
        return Distribution.clientRepository()
                .resolve("io/quorate/quorate-%1$s/%2$s/quorate-%1$s-%2$s%3$s"
                        .formatted(library, Distribution.VERSION, suffix));
    }

    private static List<String> entries(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream()
                    .filter(entry -> !entry.isDirectory())
                    .map(ZipEntry::getName)
                    .toList();
        }
    }
}
