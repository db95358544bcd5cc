package io.quorate.demo.sandbox;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The data directory that is copied for each new server of a version. It is created once and cached. It contains the
 * sandbox's accounts, but no binary log and no server UUID.
 */
final class DataTemplate {

    private static final Duration INITIALIZE_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

    /** Increment when a template changes in anything but its accounts, because other checkouts share the cache. */
    private static final int LAYOUT_VERSION = 2;

    private final Path cacheFolder;
    private final Path workFolder;
    private final Consumer<String> progressListener;

    DataTemplate(Path cacheFolder, Path workFolder, Consumer<String> progressListener) {
        this.cacheFolder = cacheFolder;
        this.workFolder = workFolder;
        this.progressListener = progressListener;
    }

    /** Copies the template to a directory that does not exist yet. */
    void copyTo(Path dataFolder, ServerInstallation installation) {
        try {
            FileTree.copy(template(installation), dataFolder);
        } catch (IOException e) {
            throw new SandboxException("Cannot copy a data directory to " + dataFolder + ": " + e.getMessage(), e);
        }
    }

    /** The directory name encodes the server version and the accounts, so a change of either creates a new template. */
    private Path template(ServerInstallation installation) throws IOException {
        int accountsHash = SandboxAccounts.statements(installation).hashCode();
        Path template = cacheFolder.resolve("data-v%d-%s-%d-%08x"
                .formatted(LAYOUT_VERSION, installation.distribution().folder(), installation.version(), accountsHash));
        if (Files.exists(template)) {
            return template;
        }
        FolderLock.withLock(template, () -> {
            if (!Files.exists(template)) {
                createTemplate(template, installation);
                progressListener.accept(
                        "Prepared a data directory of " + installation.distribution() + " in " + template);
            }
        });
        return template;
    }

    private void createTemplate(Path template, ServerInstallation installation) throws IOException {
        Path scratch = Files.createTempDirectory(workFolder, "data");
        Path staging = template.resolveSibling(template.getFileName() + ".new");
        try {
            ServerOptions options = new ServerOptions(installation, scratch);
            initialize(installation, options, scratch);
            addAccounts(installation, options, scratch);
            Files.deleteIfExists(scratch.resolve("data/auto.cnf"));
            FileTree.delete(staging);
            FileTree.copy(scratch.resolve("data"), staging);
            Files.move(staging, template, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            FileTree.delete(scratch);
        }
    }

    private static void initialize(ServerInstallation installation, ServerOptions options, Path scratch)
            throws IOException {
        Optional<Path> input = Optional.empty();
        if (installation.isMariaDb()) {
            Files.createDirectory(scratch.resolve("data"));
            input = Optional.of(Files.writeString(scratch.resolve("system.sql"), systemTablesSql(installation)));
        }
        List<String> command = new ArrayList<>(installation.program());
        command.addAll(options.forInitialization());
        Shell.Result result =
                Shell.run(INITIALIZE_TIMEOUT, scratch, InstallationFinder.environment(installation), input, command);
        if (!result.isSuccess()) {
            throw new SandboxException(
                    installation.distribution() + " failed to initialize a data directory:\n" + result.output());
        }
    }

    /** The SQL that MariaDB's installation script runs, without help tables and host-specific accounts. */
    private static String systemTablesSql(ServerInstallation installation) throws IOException {
        StringBuilder sql = new StringBuilder("create database mysql;\nuse mysql;\nSET @auth_root_socket=NULL;\n");
        for (String part : List.of("tables", "performance_tables", "tables_data")) {
            String name = part.equals("performance_tables") ? "mariadb_" + part : "mariadb_system_" + part;
            try (Stream<String> lines = Files.lines(script(installation, name), StandardCharsets.UTF_8)) {
                lines.filter(line -> !line.contains("@current_hostname"))
                        .forEach(line -> sql.append(line).append('\n'));
            }
        }
        return sql.toString();
    }

    /** Older versions, including Debian's 10.11, name these scripts {@code mysql_*} instead of {@code mariadb_*}. */
    private static Path script(ServerInstallation installation, String name) {
        Path file = installation.shareFolder().resolve(name + ".sql");
        return Files.exists(file)
                ? file
                : installation.shareFolder().resolve(name.replace("mariadb_", "mysql_") + ".sql");
    }

    private static void addAccounts(ServerInstallation installation, ServerOptions options, Path scratch)
            throws IOException {
        Path statements = scratch.resolve("accounts.sql");
        Files.writeString(statements, String.join(";\n", SandboxAccounts.statements(installation)) + ";\n");
        int port = FreePort.allocate();
        ServerProcess server = ServerProcess.start(installation, scratch, options.forAccountSetup(port, statements));
        try {
            boolean isReady = Poll.until(
                    START_TIMEOUT,
                    () -> !server.isAlive() || RootConnection.isReady(SandboxHost.LOOPBACK.address(), port));
            if (!isReady || !server.isAlive()) {
                throw new SandboxException(
                        installation.distribution() + " failed to create the initial accounts:\n" + server.logTail());
            }
        } finally {
            server.terminate(START_TIMEOUT);
        }
    }
}
