package io.quorate.demo.sandbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs shell commands with the vendor's command-line client, dump program and binary log reader. */
public final class ClientPrograms {

    private final SandboxServer server;
    private final String functions;

    /** Aborts the test if {@code bin/fetch-servers} has not fetched the programs for this server. */
    public ClientPrograms(SandboxServer server) {
        this.server = server;
        String login = " --user=root --host=127.0.0.1 --port=" + server.port();
        if (server.distribution().isMariaDb()) {
            functions = function("mariadb", "mariadb-10.11-client", login)
                    + function("mariadb-dump", "mariadb-10.11-client", login)
                    + function("mariadb-binlog", "mariadb-10.11-client", "");
        } else {
            // A mysqlbinlog may not know the events of a later version.
            String folder = server.distribution() == ServerDistribution.MYSQL_9 ? "mysql-9" : "mysql-8.4-client";
            functions = function("mysql", "mysql-8.4-client", login)
                    + function("mysqldump", "mysql-8.4-client", login)
                    + function("mysqlbinlog", folder, "");
        }
    }

    /** Defines the programs as shell functions. */
    public String functions() {
        return functions;
    }

    private static String function(String program, String fetchedName, String options) {
        Path base = SandboxFolders.standard().cache().resolve(fetchedName);
        assumeTrue(Files.isDirectory(base), "run `bin/fetch-servers " + fetchedName + "` to download " + program);
        String command = Files.exists(base.resolve("loader"))
                ? "'%1$s/loader' --library-path '%1$s/usr/lib/x86_64-linux-gnu:%1$s/lib/x86_64-linux-gnu' '%1$s/usr/bin/%2$s'"
                : "'%s/bin/%s'";
        return program + "() { " + command.formatted(base, program) + " --no-defaults" + options + " \"$@\"; }\n";
    }

    /** Starts a script that runs until the caller destroys the process and its descendants. */
    public Process start(String script, Map<String, String> variables, Path log) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", functions + script);
        builder.environment().putAll(variables);
        return builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    }

    /**
     * Asserts that every program of the command succeeds, and returns the output. The client logs in to the server as
     * root.
     *
     * @param file the value of {@code $FILE}
     */
    public String run(String command, Path file) {
        Shell.Result result = Shell.run(
                Duration.ofMinutes(10),
                file.resolveSibling("."),
                Map.of(
                        "FILE",
                        file.toString(),
                        "TMPDIR",
                        file.resolveSibling(".").toString()),
                Optional.empty(),
                List.of("bash", "-e", "-o", "pipefail", "-c", functions + command));
        assertThat(result.exitCode())
                .as("%s on %s: %.2000s", command, server, result.output())
                .isZero();
        return result.output();
    }
}
