package io.quorate.bench;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.app.process.Folders;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.sim.RecommendedConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Three stock servers, as one build's {@code quorate prepare} leaves them for its recommended settings. */
final class PreparedServers implements AutoCloseable {

    private static final int RESTART_NEEDED = 3;

    /** The sandbox would otherwise not sync InnoDB's files. */
    private static final String SYNCING = "loose-innodb-flush-method=O_DIRECT";

    private final Path installation;
    private final Map<String, Object> settings;
    private final List<SandboxServer> servers;
    private final Path folder = Files.createTempDirectory("quorate-prepare");

    PreparedServers(Sandbox sandbox, ServerDistribution distribution, Path installation) throws IOException {
        this.installation = installation;
        this.settings = RecommendedConfiguration.read(installation);
        settings.putAll(Map.of(
                "MySQLTopologyUser", "orc",
                "MySQLTopologyPassword", "orc-secret",
                "ReplicationUser", "copier",
                "ReplicationPassword", "copier-secret",
                "MySQLHostnameResolveMethod", "report_host"));
        this.servers = IntStream.range(0, 3)
                .parallel()
                .mapToObj(i -> sandbox.start(ServerSpec.stock(distribution).with(SYNCING)))
                .toList();
    }

    void prepare() throws IOException {
        run(RESTART_NEEDED);
        for (SandboxServer server : servers) {
            String name = server.key().host() + "-" + server.port() + ".cnf";
            Files.copy(folder.resolve(name), server.optionFolder().resolve(name));
        }
        servers.parallelStream().forEach(SandboxServer::restart);
        run(0);
    }

    private void run(int expectedStatus) throws IOException {
        Map<String, Object> config = new HashMap<>(settings);
        config.put("BackendDB", "sqlite");
        config.put("SQLite3DataFile", folder.resolve("unused.db").toString());
        Path file =
                Files.writeString(folder.resolve("quorate.conf.json"), new ObjectMapper().writeValueAsString(config));
        List<String> command =
                new ArrayList<>(List.of(installation.resolve("bin/quorate").toString(), "prepare"));
        command.addAll(
                List.of("--config", file.toString(), "--option-files", folder.toString(), "--replicate", "--yes"));
        servers.forEach(server -> command.add(server.key().toString()));
        Path log = folder.resolve("output");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().put("QUORATE_MYSQL_ADMIN_PASSWORD", "");
        if (builder.start().onExit().join().exitValue() != expectedStatus) {
            throw new IOException("quorate prepare failed: " + Files.readString(log));
        }
    }

    Map<String, Object> settings() {
        return settings;
    }

    SandboxServer primary() {
        return servers.get(0);
    }

    List<SandboxServer> replicas() {
        return servers.subList(1, servers.size());
    }

    @Override
    public void close() throws IOException {
        servers.forEach(SandboxServer::kill);
        servers.forEach(SandboxServer::close);
        Folders.delete(folder);
    }
}
