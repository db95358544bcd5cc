package io.quorate.app.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.app.command.InitCommand;
import io.quorate.app.command.PrepareCommand;
import io.quorate.app.node.Node;
import io.quorate.app.process.NodeMode;
import io.quorate.app.settings.Features;
import io.quorate.base.tls.TlsContexts;
import io.quorate.cli.ClientMain;
import io.quorate.client.ClientSettings;
import io.quorate.client.Credentials;
import io.quorate.client.FindingsReport;
import io.quorate.client.QuorateClient;
import io.quorate.client.Readiness;
import io.quorate.client.ServerKey;
import io.quorate.client.Severity;
import io.quorate.config.ConfigEnvironment;
import io.quorate.config.ConfigurationLoader;
import io.quorate.config.LiveConfiguration;
import io.quorate.config.LoadResult;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.demo.sandbox.FreePort;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.RecoveryRecord;
import io.quorate.setup.SetupFolder;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/**
 * Three stock servers and a node, set up by {@code quorate init} and {@code quorate prepare} alone. Only the node's ports
 * and paths differ from what {@code init} wrote.
 */
final class InitializedCluster implements AutoCloseable {

    static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String HOST = "127.0.0.1";

    private final List<SandboxServer> servers = new ArrayList<>();
    private @Nullable Node node;
    private @Nullable QuorateClient client;
    private @Nullable SetupFolder setupFolder;
    private @Nullable Path installedFiles;

    void start(ServerDistribution distribution, Path folder) throws IOException {
        for (int i = 0; i < 3; i++) {
            servers.add(TestServers.sandbox(distribution).start(ServerSpec.stock(distribution)));
        }
        SetupFolder setup = new SetupFolder(folder.resolve("setup"), Features.configEnvironment());
        run(new InitCommand(), 0, Stream.of(HOST, "--setup=" + setup.root()));
        prepare(setup, 3);
        for (SandboxServer server : servers) {
            String name = HOST + "-" + server.port() + ".cnf";
            Files.copy(setup.optionFiles().resolve(name), server.optionFolder().resolve(name));
        }
        servers.parallelStream().forEach(SandboxServer::restart);
        prepare(setup, 0);

        setupFolder = setup;
        Path etc = folder.resolve("etc");
        installedFiles = etc;
        copyNodeFiles();
        Supplier<LoadResult> loader = loader(etc, folder);
        LoadResult loaded = loader.get();
        node = Node.start(
                new LiveConfiguration(
                        loaded.configuration().orElseThrow(() -> new AssertionError(loaded.errors())),
                        loader,
                        Features.configEnvironment()),
                NodeMode.ALL);
        String password = Files.readString(setup.adminEnvironment())
                .split("QUORATE_AUTH_PASSWORD=")[1]
                .strip();
        client = QuorateClient.of(
                ClientSettings.of("https://" + HOST + ":" + node.awaitAddress().getPort())
                        .withTls(TlsContexts.trusting(setup.root().resolve("ca.crt")))
                        .withConnectTimeout(TIMEOUT)
                        .withReadTimeout(TIMEOUT)
                        .with(Credentials.basic("admin", password)));
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> QuorateClient.await(client().servers()
                        .discover(new ServerKey(HOST, primary().port()))));
    }

    private void prepare(SetupFolder setup, int expectedExitCode) {
        run(
                new PrepareCommand(Map.of("QUORATE_MYSQL_ADMIN_PASSWORD", ""), Optional.empty()),
                expectedExitCode,
                Stream.concat(
                        Stream.of("--setup=" + setup.root(), "--replicate", "--yes"),
                        servers.stream().map(server -> server.key().toString())));
    }

    private static void run(Object command, int expectedExitCode, Stream<String> arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int exitCode = new CommandLine(command).setOut(writer).setErr(writer).execute(arguments.toArray(String[]::new));
        assertThat(exitCode).as("%s", output).isEqualTo(expectedExitCode);
    }

    private static Supplier<LoadResult> loader(Path etc, Path folder) throws IOException {
        String raftAddress = HOST + ":" + FreePort.allocate();
        Path overrides = folder.resolve("ports-and-paths.json");
        new ObjectMapper()
                .writeValue(
                        overrides.toFile(),
                        Map.of(
                                "ListenAddress",
                                HOST + ":" + FreePort.allocate(),
                                "SSLCertFile",
                                etc.resolve("quorate/node.crt").toString(),
                                "SSLPrivateKeyFile",
                                etc.resolve("quorate/node.key").toString(),
                                "SSLCAFile",
                                etc.resolve("quorate/ca.crt").toString(),
                                "RaftBind",
                                raftAddress,
                                "RaftAdvertise",
                                raftAddress,
                                "RaftNodes",
                                List.of(raftAddress),
                                "RaftDataDir",
                                folder.resolve("raft").toString(),
                                "SQLite3DataFile",
                                folder.resolve("quorate.db").toString()));
        ConfigEnvironment process = Features.configEnvironment();
        return () -> new ConfigurationLoader(
                        new ConfigEnvironment(folder, etc, process.variables(), process.resolver(), Features.RULES))
                .load(List.of(etc.resolve("quorate.conf.json"), overrides));
    }

    SetupFolder setup() {
        return Objects.requireNonNull(setupFolder);
    }

    /** The node's files in the set-up folder. */
    Path nodeFiles() {
        return setup().node(HOST);
    }

    String url() {
        return "https://" + HOST + ":"
                + Objects.requireNonNull(node).awaitAddress().getPort();
    }

    /** Runs a command line of {@code quorate-client} that needs no quoting, as the first admin. Returns the exit code. */
    int runClient(String commandLine) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                "sh",
                "-c",
                ". \"$0\" && QUORATE_API=" + url() + " exec \"$@\"",
                setup().adminEnvironment().toString(),
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                ClientMain.class.getName()));
        Stream.of(commandLine.split(" ", -1)).skip(1).forEach(command::add);
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        System.out.println("$ " + commandLine + "\n"
                + new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
        return process.waitFor();
    }

    private void copyNodeFiles() throws IOException {
        try (Stream<Path> files = Files.walk(nodeFiles())) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = Objects.requireNonNull(installedFiles)
                        .resolve(nodeFiles().relativize(file));
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    void copyFilesAndReload() throws IOException {
        copyNodeFiles();
        Objects.requireNonNull(node).reload();
    }

    private ReadModel readModel() {
        return Objects.requireNonNull(node).readModel();
    }

    private QuorateClient client() {
        return Objects.requireNonNull(client);
    }

    List<SandboxServer> servers() {
        return servers;
    }

    SandboxServer primary() {
        return servers.get(0);
    }

    FindingsReport findings() {
        return QuorateClient.await(client().findings().report());
    }

    List<RecoveryRecord> recoveries() {
        return readModel().state().recoveries().recoveries();
    }

    Instant lastProbeOfPrimary() {
        return readModel()
                .view()
                .member(primary().key())
                .flatMap(member -> member.observation().lastSeen())
                .orElseThrow();
    }

    /** Waits until the node would fail over without a loss, and has nothing to warn of. */
    void awaitLosslessAndReady() {
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> {
                    assertThat(readModel().view().serverKeys()).hasSameSizeAs(servers);
                    Readiness readiness = QuorateClient.await(
                            client().clusters().readiness(primary().key().toString()));
                    assertThat(readiness.state()).as(readiness.sentence()).isEqualTo("ready");
                    assertThat(readiness.document().findValuesAsText("maxLoss"))
                            .as(readiness.risk())
                            .contains("none");
                    assertThat(findings().all()).allMatch(finding -> finding.severity() == Severity.INFO);
                });
    }

    void awaitCaughtUp() {
        servers.stream().skip(1).forEach(replica -> SandboxTopology.awaitCaughtUp(replica, primary(), TIMEOUT));
    }

    /** Bounds the disk space of a long run. The replicas must have caught up. */
    void purgeOldBinaryLogs() {
        servers.forEach(server ->
                server.execute("FLUSH LOCAL BINARY LOGS", "PURGE BINARY LOGS BEFORE NOW() - INTERVAL 2 MINUTE"));
    }

    @Override
    public void close() {
        try {
            if (node != null) {
                node.close();
            }
        } finally {
            servers.forEach(SandboxServer::close);
        }
    }
}
