package io.quorate.app.soak;

import static io.quorate.app.soak.SoakEnvironment.require;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.adapters.mysql.WriteProbeFixtures;
import io.quorate.app.cluster.ClusterNode;
import io.quorate.app.cluster.NodeOptions;
import io.quorate.app.cluster.SampleSettings;
import io.quorate.cli.ClientMain;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxHaProxy;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServiceManager;
import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A cluster as the manual recommends it: three nodes with the recommended sample, three servers, HAProxy and a restart
 * hook. The operator uses {@code quorate-client}.
 */
final class OperatedCluster implements AutoCloseable {

    static final String ALIAS = "shop";

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration WRITE_INTERVAL = Duration.ofMillis(100);

    record Reply(int exitCode, String output) {}

    private final Path folder;
    private final SoakEnvironment environment;
    private @Nullable SandboxHaProxy proxy;
    private @Nullable ServiceManager serviceManager;

    OperatedCluster(Sandbox sandbox, ServerDistribution distribution, Path folder) {
        this.folder = folder;
        this.environment = SoakEnvironment.open(
                sandbox, distribution, 2, this::prepare, List.of("relay-log-recovery=OFF"), WRITE_INTERVAL);
        environment.application().enableUpdates();
    }

    private Map<String, String> prepare(SandboxTopology servers) {
        SandboxServer primary = servers.primary();
        primary.execute("GRANT CREATE, SELECT, INSERT, DELETE ON quorate.* TO quorate@'%'");
        WriteProbeFixtures.prepare(primary);
        if (!primary.distribution().isMariaDb()) {
            primary.execute("GRANT INSERT ON mysql.plugin TO quorate@'%'");
        }
        try {
            proxy = SandboxHaProxy.start(
                    folder.resolve("haproxy"),
                    ALIAS,
                    servers.servers().stream().map(SandboxServer::key).toList());
            serviceManager = ServiceManager.start(servers.servers(), folder.resolve("services"), stopped -> {});
            Map<String, String> settings = SampleSettings.withoutListenerSettings("quorate-recommended.conf.json");
            // The fixtures choose the nodes' addresses, files and accounts.
            settings.keySet().removeIf(key -> key.matches("Raft.*|SQLite3DataFile|MySQLTopology.*"));
            settings.putAll(Soak.credentialSettings(primary.distribution()));
            settings.put("RecoverNonWriteableMaster", "false");
            settings.put("DetectClusterAliasQuery", JSON.writeValueAsString("SELECT '" + ALIAS + "'"));
            settings.put("Proxies", JSON.writeValueAsString(Map.of("haproxy", proxy.definition())));
            settings.put(
                    "RestartProcesses",
                    JSON.writeValueAsString(List.of(serviceManager.command() + " $QUORATE_TARGET_PORT")));
            settings.put(
                    "PreGracefulTakeoverProcesses",
                    JSON.writeValueAsString(List.of("if rm '" + slowHookFile() + "' 2>/dev/null; then sleep 45; fi")));
            return settings;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** If this file exists, the next takeover's hook deletes it and then takes 45 s. */
    Path slowHookFile() {
        return folder.resolve("slow-hook");
    }

    SoakEnvironment environment() {
        return environment;
    }

    InstanceKey writerAddress() {
        return Objects.requireNonNull(proxy).writerAddress();
    }

    /** The number of restarts that the hook has begun. */
    int restartCount() {
        return Objects.requireNonNull(serviceManager).restarts().size();
    }

    /** The hook's request is a file that is named after the server's port. */
    boolean isRestarting() {
        return environment.servers().stream()
                .anyMatch(server -> Files.exists(folder.resolve("services").resolve(String.valueOf(server.port()))));
    }

    /** Runs a command that must succeed. */
    void run(String... arguments) {
        Reply reply = start(arguments).join();
        require(reply.exitCode() == 0, String.join(" ", arguments) + ": " + reply);
    }

    CompletableFuture<Reply> start(String... arguments) {
        List<String> command = new ArrayList<>(NodeOptions.javaCommand());
        command.add(ClientMain.class.getName());
        command.addAll(List.of(arguments));
        try {
            Path output = Files.createTempFile(folder, "client", ".txt");
            ProcessBuilder builder =
                    new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
            builder.environment().put("QUORATE_API", nodeAddresses());
            Process client = builder.start();
            return client.onExit()
                    .orTimeout(5, TimeUnit.MINUTES)
                    .handle((ended, timeout) ->
                            new Reply(client.destroyForcibly().onExit().join().exitValue(), readAndDelete(output)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String nodeAddresses() {
        return environment.nodes().quorateCluster().nodes().stream()
                .map(ClusterNode::httpAddress)
                .map(address -> "http://" + address.getHostString() + ":" + address.getPort() + "/api")
                .collect(Collectors.joining(" "));
    }

    private static String readAndDelete(Path file) {
        try {
            String text = Files.readString(file);
            Files.delete(file);
            return text;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        Objects.requireNonNull(serviceManager).close();
        Objects.requireNonNull(proxy).close();
        environment.close();
    }
}
