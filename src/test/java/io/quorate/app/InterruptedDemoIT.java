package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import io.quorate.app.cluster.NodeClassPath;
import io.quorate.app.process.Folders;
import io.quorate.demo.sandbox.SandboxFolders;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the demo as a separate process and sends SIGINT to its process group, as Ctrl-C does. In every phase, the demo
 * must leave no process or file behind and print no error.
 */
@Tag(Rotation.TAG)
class InterruptedDemoIT {

    /**
     * Runs a command in a new process group and restores the default SIGINT handling, because background jobs inherit
     * a setting that ignores SIGINT.
     */
    private static final List<String> NEW_PROCESS_GROUP = List.of("env", "--default-signal=INT", "setsid");

    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    /** This folder has a short name because the length of a Unix socket path is limited. */
    private Path workFolder;

    private Path output;
    private Optional<Process> demoProcess = Optional.empty();

    @BeforeEach
    void prepare() throws IOException, InterruptedException {
        Assumptions.assumeTrue(
                canStartProcessGroup(),
                "env --default-signal (coreutils) or setsid (util-linux) is not on this machine");
        ServerDistribution.withSemiSync().stream().limit(1).forEach(TestServers::sandbox);
        workFolder = Files.createTempDirectory("qd");
        output = workFolder.resolve("output");
        Files.createDirectories(workFolder.resolve("tmp"));
    }

    @AfterEach
    void cleanUp() throws IOException, InterruptedException {
        if (demoProcess.isPresent()) {
            // A killed demo cannot stop its nodes.
            demoProcess.get().descendants().forEach(ProcessHandle::destroyForcibly);
            demoProcess.get().destroyForcibly().waitFor();
        }
        Folders.delete(workFolder);
    }

    @Test
    @Tag("long")
    void cleansUpWhenInterruptedWhileUnpackingServers() throws IOException, InterruptedException {
        start("-Dquorate.cache=" + createCacheWithoutServers());

        interruptWhen(this::isUnpacking);

        assertNoProcessesOrFilesRemain();
        assertThat(incompleteCacheEntries(workFolder.resolve("cache"))).isEmpty();
    }

    @Test
    void cleansUpWhenInterruptedWhileInitializingDataDirectories() throws IOException, InterruptedException {
        start("-Dquorate.cache=" + createCacheWithoutServers());

        interruptWhen(() -> isRunning("--bootstrap"));

        assertNoProcessesOrFilesRemain();
        assertThat(incompleteCacheEntries(workFolder.resolve("cache"))).isEmpty();
    }

    @Test
    void cleansUpWhenInterruptedWhileServersStart() throws IOException, InterruptedException {
        start("-Dquorate.cache=" + sharedCache());

        interruptWhen(() -> isRunning("--server-id"));

        assertNoProcessesOrFilesRemain();
    }

    @Test
    @Tag("long")
    void cleansUpWhenInterruptedWhileServersRun() throws IOException, InterruptedException {
        start("-Dquorate.cache=" + sharedCache());

        interruptWhen(() -> hasPrinted("Ctrl-C stops"));

        assertNoProcessesOrFilesRemain();
        assertThat(output).content().doesNotContain(" INFO ");
    }

    @Test
    void cleansUpWhenInterruptedDuringAFailover() throws IOException, InterruptedException {
        start("-Dquorate.cache=" + sharedCache(), "--failover");

        interruptWhen(() -> hasPrinted(" started on "));

        assertNoProcessesOrFilesRemain();
        assertThat(output).content().doesNotContain(" INFO ").doesNotContain(" WARN ");
    }

    private static boolean canStartProcessGroup() throws InterruptedException {
        List<String> command =
                Stream.concat(NEW_PROCESS_GROUP.stream(), Stream.of("true")).toList();
        try {
            return new ProcessBuilder(command).start().waitFor() == 0;
        } catch (IOException e) {
            return false;
        }
    }

    /** Creates a cache that holds only the shared libraries, which might otherwise have to be downloaded. */
    private Path createCacheWithoutServers() throws IOException {
        Path libraries = sharedCache().resolve("servers/lib");
        Path targetFolder = Files.createDirectories(workFolder.resolve("cache/servers/lib"));
        if (Files.isDirectory(libraries)) {
            try (Stream<Path> files = Files.list(libraries)) {
                for (Path file : files.toList()) {
                    Files.copy(file, targetFolder.resolve(file.getFileName()));
                }
            }
        }
        return workFolder.resolve("cache");
    }

    /** The cache of this test run, which {@link #prepare} has filled. */
    private static Path sharedCache() {
        return SandboxFolders.standard().cache().resolve("..").normalize();
    }

    /** The demo fails if a server restarts twice, a row is lost or duplicated, or a client sees an error. */
    @Test
    @Tag("long")
    void cleansUpAfterARollingRestart() throws IOException, InterruptedException {
        start("-Dquorate.cache=" + sharedCache(), "--rolling-restart");

        assertThat(demo().waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(demo().exitValue()).as(Files.readString(output)).isZero();
        assertThat(workFolder.resolve("tmp")).isEmptyDirectory();
        assertThat(output)
                .content()
                .contains("jdbc:quorate:mysql://")
                .containsPattern("Commits: [1-9]\\d*, errors: 0, lost rows: 0, duplicated rows: 0")
                .doesNotContain("WARN");
    }

    @Test
    @Tag("long")
    void cleansUpWhenInterruptedDuringARollingRestart() throws IOException, InterruptedException {
        start("-Dquorate.cache=" + sharedCache(), "--rolling-restart");

        interruptWhen(() -> hasPrinted("has caught up"));

        assertNoProcessesOrFilesRemain();
        assertThat(output).content().doesNotContain("WARN");
    }

    @Test
    void cleansUpAfterANormalExit() throws IOException, InterruptedException {
        start("-Dquorate.cache=" + sharedCache(), "--failover", "--kill-leader");

        assertThat(demo().waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(demo().exitValue()).isZero();
        assertThat(workFolder.resolve("tmp")).isEmptyDirectory();
        assertThat(output)
                .content()
                .contains("Killing the Raft leader", "has both rows", "Exactly one recovery ran, on ")
                .contains("has set up lossless semi-sync", "a replica, and it has both rows")
                .contains("Cost of the failover: ")
                .doesNotContain(" INFO ")
                .doesNotContain(" WARN ");
    }

    private void start(String jvmOption, String... arguments) throws IOException {
        List<String> command = Stream.of(
                        NEW_PROCESS_GROUP,
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java")
                                        .toString(),
                                "-XX:+UseSerialGC",
                                // As with the launcher, this exceeds the maximum heap of the demo's nodes.
                                "-Xms176m",
                                "-XX:TieredStopAtLevel=1",
                                "-Djava.io.tmpdir=" + workFolder.resolve("tmp"),
                                "-Dlogback.configurationFile=" + Path.of("src/main/resources/logback.xml"),
                                jvmOption),
                        NodeClassPath.options(),
                        List.of(Main.class.getName(), "demo"),
                        List.of(arguments))
                .flatMap(List::stream)
                .toList();
        demoProcess = Optional.of(new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start());
    }

    private Process demo() {
        return demoProcess.orElseThrow();
    }

    private void interruptWhen(BooleanSupplier condition) throws IOException, InterruptedException {
        Awaitility.await()
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(25))
                .failFast("the demo exited before it could be interrupted", () -> !demo().isAlive())
                .until(condition::getAsBoolean);
        new ProcessBuilder("/bin/sh", "-c", "kill -s INT -- -" + demo().pid())
                .inheritIO()
                .start()
                .waitFor();
        assertThat(demo().waitFor(60, TimeUnit.SECONDS))
                .as("the demo exits within 60 s of SIGINT")
                .isTrue();
    }

    private void assertNoProcessesOrFilesRemain() throws IOException {
        assertThat(demo().exitValue()).isEqualTo(128 + 2);
        assertThat(spawnedCommandLines().toList()).isEmpty();
        assertThat(remainingTempFiles())
                .as("remaining temporary files; output of the demo: %s", Files.readString(output))
                .isEmpty();
        assertThat(output).content().doesNotContain("quorate: ").doesNotContain("Exception");
    }

    private boolean hasPrinted(String text) {
        try {
            return Files.readString(output).contains(text);
        } catch (IOException notCreatedYet) {
            return false;
        }
    }

    private boolean isUnpacking() {
        try (Stream<Path> entries = Files.list(workFolder.resolve("cache/servers"))) {
            return entries.anyMatch(entry -> entry.getFileName().toString().contains("unpack"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean isRunning(String commandFragment) {
        return spawnedCommandLines().anyMatch(command -> command.contains(commandFragment));
    }

    /** The command lines of all processes that mention the work folder, except the demo itself. */
    private Stream<String> spawnedCommandLines() {
        return ProcessHandle.allProcesses()
                .filter(process -> process.pid() != demo().pid())
                .flatMap(process -> process.info().commandLine().stream())
                .filter(command -> command.contains(workFolder.toString()));
    }

    private List<Path> remainingTempFiles() throws IOException {
        try (Stream<Path> paths = Files.walk(workFolder.resolve("tmp"))) {
            return paths.skip(1).toList();
        }
    }

    /** Finds incomplete cache entries, whose names end in {@code unpack} and a number, or in {@code .new}. */
    private static List<Path> incompleteCacheEntries(Path cache) throws IOException {
        try (Stream<Path> paths = Files.walk(cache, 3)) {
            return paths.filter(file -> file.getFileName().toString().matches(".*(unpack\\d+|\\.new)"))
                    .toList();
        }
    }
}
