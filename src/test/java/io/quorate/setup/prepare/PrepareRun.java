package io.quorate.setup.prepare;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.app.command.PrepareCommand;
import io.quorate.demo.sandbox.ClientAddress;
import io.quorate.demo.sandbox.SandboxServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;

/** Runs {@code quorate prepare} without a terminal, and checks that no run prints a password. */
final class PrepareRun {

    static final String TOPOLOGY_PASSWORD = "top-s3cret'\\x";
    static final String REPLICATION_PASSWORD = "rep-s3cret'\\y";
    static final String ADMIN_PASSWORD = "adm-s3cret";

    record Result(int exitCode, String output) {
        Result expect(int expectedCode) {
            assertThat(exitCode).as(output).isEqualTo(expectedCode);
            return this;
        }

        List<String> statements() {
            return output.lines().filter(line -> line.endsWith(";")).toList();
        }
    }

    final Map<String, Object> settings = new HashMap<>(Map.of(
            "MySQLTopologyUser",
            "orc",
            "MySQLTopologyPassword",
            TOPOLOGY_PASSWORD,
            "ReplicationUser",
            "copier",
            "ReplicationPassword",
            REPLICATION_PASSWORD,
            "MySQLHostnameResolveMethod",
            "report_host",
            "MySQLConnectTimeoutSeconds",
            10,
            "MySQLTopologyBindAddress",
            ClientAddress.forNodes(),
            "Durability",
            "lossless"));

    final Map<String, String> environment = new HashMap<>(Map.of("QUORATE_MYSQL_ADMIN_PASSWORD", ""));

    private final Path folder;

    PrepareRun(Path folder) {
        this.folder = folder;
    }

    Path optionFiles() {
        return folder.resolve("servers");
    }

    Result on(List<SandboxServer> servers, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(options));
        servers.forEach(server -> arguments.add(server.key().toString()));
        return with(arguments.toArray(String[]::new));
    }

    Result with(String... options) throws IOException {
        Map<String, Object> config = new HashMap<>(settings);
        config.put("BackendDB", "sqlite");
        config.put("SQLite3DataFile", folder.resolve("unused.db").toString());
        Path file =
                Files.writeString(folder.resolve("quorate.conf.json"), new ObjectMapper().writeValueAsString(config));
        List<String> arguments = new ArrayList<>(List.of(
                "--config", file.toString(), "--option-files", optionFiles().toString()));
        arguments.addAll(List.of(options));
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int exitCode = new CommandLine(new PrepareCommand(environment, Optional.empty()))
                .setOut(writer)
                .setErr(writer)
                .execute(arguments.toArray(String[]::new));
        System.out.println("$ quorate prepare " + String.join(" ", options) + "\n" + output);
        assertThat(output.toString()).doesNotContain("s3cret");
        return new Result(exitCode, output.toString());
    }

    /** Does what the command tells its user to do. */
    void copyOptionFilesAndRestart(List<SandboxServer> servers) throws IOException {
        for (SandboxServer server : servers) {
            String name = server.key().host() + "-" + server.port() + ".cnf";
            Files.copy(optionFiles().resolve(name), server.optionFolder().resolve(name));
        }
        servers.parallelStream().forEach(SandboxServer::restart);
    }
}
