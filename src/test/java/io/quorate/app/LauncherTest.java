package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the JVM options that {@code bin/quorate} chooses, using a fake {@code java} that prints its arguments. */
class LauncherTest {

    private static final String TIER_OPTION = "-XX:TieredStopAtLevel=";
    private static final String ARCHIVE_OPTION = "-XX:SharedArchiveFile=";

    private static final String FAKE_JAVA_SCRIPT = """
            #!/bin/sh
            for argument; do
              case $argument in -XX:ArchiveClassesAtExit=*) printf new >"${argument#*=}" ;; esac
              printf '%s\\n' "$argument"
            done
            """;

    @TempDir
    private Path home;

    @ParameterizedTest
    @CsvSource({
        "echo 1, server, '', 1",
        "echo 2, server, '', 1",
        "echo 2, server, -XX:TieredStopAtLevel=4, 4",
        "echo 2, kv, '',",
        "echo 3, server, '',",
        "echo 12, server, '',",
        "exit 127, server, '',"
    })
    void turnsTheOptimisingCompilerOffOnSmallHosts(
            String nprocScript, String command, String options, String expectedTierLevel) throws IOException {
        install(/* isPackagedInstall= */ true, nprocScript);

        List<String> arguments = launch(command, options);

        assertThat(arguments).endsWith("io.quorate.app.Main", command);
        assertThat(arguments.stream()
                        .filter(argument -> argument.startsWith(TIER_OPTION))
                        .reduce((earlier, later) -> later))
                .isEqualTo(Optional.ofNullable(expectedTierLevel).map(TIER_OPTION::concat));
        assertThat(arguments.contains("-XX:CompileThresholdScaling=0.3")).isEqualTo("1".equals(expectedTierLevel));
    }

    @ParameterizedTest
    @CsvSource({
        "0::/, cpu.max, 150000 100000, -XX:TieredStopAtLevel=1",
        "0::/a/b, a/cpu.max, 200000 100000, -XX:TieredStopAtLevel=1",
        "0::/, cpu.max, 250000 100000,",
        "0::/, cpu.max, max 100000,",
        "3:cpu:/docker/1, cpu/cpu.cfs_quota_us, 50000, -XX:TieredStopAtLevel=1",
        "3:cpu:/, cpu/cpu.cfs_quota_us, -1,",
        "0::/a, a/memory.max, 1073741824, -XX:MaxRAM=1024m -XX:MaxRAMPercentage=50",
        "0::/, memory.max, 3221225472, -XX:MaxRAM=3072m -XX:MaxRAMPercentage=33",
        "0::/a/b, a/memory.max, 8589934592, -XX:MaxRAM=8192m",
        "0::/, memory.max, max,",
        "4:memory:/docker/1, memory/memory.limit_in_bytes, 536870912, -XX:MaxRAM=512m -XX:MaxRAMPercentage=50",
        "4:memory:/, memory/memory.limit_in_bytes, 9223372036854771712,"
    })
    void followsTheLimitsOfAControlGroupOnALargeHost(String group, String file, String limit, String expectedOptions)
            throws IOException {
        install(/* isPackagedInstall= */ true, "echo 64");
        write("proc/meminfo", "MemTotal:       65000000 kB\n");
        write("proc/self/cgroup", group + "\n");
        write("sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000\n");
        write("sys/fs/cgroup/" + file, limit + "\n");

        assertThat(launch("server", ""))
                .endsWith("server")
                .filteredOn(option -> option.startsWith(TIER_OPTION) || option.startsWith("-XX:MaxRAM"))
                .isEqualTo(expectedOptions == null ? List.of() : List.of(expectedOptions.split(" ")));
    }

    @ParameterizedTest
    @CsvSource({
        "always [madvise] never, 2000000, true",
        "always [madvise] never, 600000, false",
        "always madvise [never], 2000000, false",
        "[always] madvise never, 2000000, false"
    })
    void asksForHugePagesIfTheKernelOffersThemOnRequest(String mode, int kilobytes, boolean asks) throws IOException {
        install(/* isPackagedInstall= */ true, "echo 2");
        write("proc/meminfo", "MemTotal: " + kilobytes + " kB\n");
        write("sys/kernel/mm/transparent_hugepage/enabled", mode + "\n");

        assertThat(launch("server", "").contains("-XX:+UseTransparentHugePages"))
                .isEqualTo(asks);
    }

    /** The JVM would load a stale CDS archive, silently reject it, and never release the memory that it used. */
    @ParameterizedTest
    @CsvSource({"true, lib", "false, target"})
    void replacesTheCdsArchiveWhenTheJarsModificationTimeChanges(boolean isPackagedInstall, String jarFolder)
            throws IOException {
        install(isPackagedInstall, "echo 2");
        Path firstArchive = launchAndGetArchive();
        Files.writeString(firstArchive, "original");
        assertThat(launchAndGetArchive()).hasContent("original");

        Files.setLastModifiedTime(
                home.resolve(jarFolder).resolve("quorate.jar"), FileTime.fromMillis(1_000_000_000_000L));

        Path secondArchive = launchAndGetArchive();
        assertThat(secondArchive).hasContent("new");
        try (Stream<Path> files = Files.list(secondArchive.getParent())) {
            assertThat(files.filter(file -> file.toString().endsWith(".jsa"))).containsExactly(secondArchive);
        }
    }

    private Path launchAndGetArchive() throws IOException {
        return launch("server", "").stream()
                .filter(argument -> argument.startsWith(ARCHIVE_OPTION))
                .map(argument -> Path.of(argument.substring(ARCHIVE_OPTION.length())))
                .findFirst()
                .orElseThrow();
    }

    private void install(boolean isPackagedInstall, String nprocScript) throws IOException {
        for (String script : List.of(
                "bin/quorate", "bin/lib/java.sh", "bin/lib/layout.sh", "bin/lib/build.sh", "bin/lib/sizing.sh")) {
            // The limits of the machine that runs the test must not count.
            write(script, Files.readString(Path.of(script)).replace("read_limits /", "read_limits \"$home\""));
        }
        write(isPackagedInstall ? "lib/build-id" : "target/lib/library.jar", "test\n");
        write(isPackagedInstall ? "lib/quorate.jar" : "target/quorate.jar", "");
        write("jdk/release", "JAVA_VERSION=\"25.0.1\"\n");
        write("jdk/bin/java", FAKE_JAVA_SCRIPT);
        write("path/nproc", "#!/bin/sh\n" + nprocScript + "\n");
    }

    private List<String> launch(String command, String options) throws IOException {
        Process launcher = new ProcessBuilder(
                        "env",
                        "PATH=" + home.resolve("path") + ":" + System.getenv("PATH"),
                        "QUORATE_JAVA_HOME=" + home.resolve("jdk"),
                        "QUORATE_CACHE=" + home.resolve("cache"),
                        "QUORATE_JAVA_OPTS=" + options,
                        "bash",
                        home.resolve("bin/quorate").toString(),
                        command)
                .redirectErrorStream(true)
                .start();
        return new String(launcher.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .toList();
    }

    private void write(String name, String content) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "1024, '', -Xms176m",
        "512, '', -Xms48m",
        "8192, -Xmx128m, -Xms48m",
        "8192, -XX:MaxRAMPercentage=1, -Xms48m",
        "1024, -XX:MaxRAMPercentage=50, -Xms176m"
    })
    void startsWithALargeHeapOnlyIfTheMaximumAllowsIt(int megabytes, String options, String expected)
            throws IOException {
        install(/* isPackagedInstall= */ true, "echo 2");
        write("proc/meminfo", "MemTotal: " + megabytes * 1024 + " kB\n");

        assertThat(launch("server", options))
                .filteredOn(option -> option.startsWith("-Xms"))
                .containsExactly(expected);
    }
}
