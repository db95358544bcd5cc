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

/** The JVM options that {@code bin/quorate} chooses, with a {@code java} that prints its arguments. */
class LauncherTest {

    private static final String LEVEL = "-XX:TieredStopAtLevel=";
    private static final String ARCHIVE = "-XX:SharedArchiveFile=";

    private static final String JAVA = """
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
    void turnsTheOptimisingCompilerOffOnSmallHosts(String nproc, String command, String options, String level)
            throws IOException {
        install(true, nproc);

        List<String> arguments = launch(command, options);

        assertThat(arguments).endsWith("io.quorate.app.Main", command);
        assertThat(arguments.stream()
                        .filter(argument -> argument.startsWith(LEVEL))
                        .reduce((earlier, later) -> later))
                .isEqualTo(Optional.ofNullable(level).map(LEVEL::concat));
    }

    /** The JVM would load a stale CDS archive, reject it without a message, and keep its memory. */
    @ParameterizedTest
    @CsvSource({"true, lib", "false, target"})
    void replacesTheArchiveWhenTheJarHasAnotherModificationTime(boolean isPackage, String jars) throws IOException {
        install(isPackage, "echo 2");
        Path first = archive();
        Files.writeString(first, "kept");
        assertThat(archive()).hasContent("kept");

        Files.setLastModifiedTime(home.resolve(jars).resolve("quorate.jar"), FileTime.fromMillis(1_000_000_000_000L));

        Path second = archive();
        assertThat(second).hasContent("new");
        try (Stream<Path> files = Files.list(second.getParent())) {
            assertThat(files.filter(file -> file.toString().endsWith(".jsa"))).containsExactly(second);
        }
    }

    private Path archive() throws IOException {
        return launch("server", "").stream()
                .filter(argument -> argument.startsWith(ARCHIVE))
                .map(argument -> Path.of(argument.substring(ARCHIVE.length())))
                .findFirst()
                .orElseThrow();
    }

    private void install(boolean isPackage, String nproc) throws IOException {
        for (String script : List.of("bin/quorate", "bin/lib/java.sh", "bin/lib/layout.sh", "bin/lib/build.sh")) {
            write(script, Files.readString(Path.of(script)));
        }
        write(isPackage ? "lib/build-id" : "target/lib/library.jar", "test\n");
        write(isPackage ? "lib/quorate.jar" : "target/quorate.jar", "");
        write("jdk/release", "JAVA_VERSION=\"17.0.1\"\n");
        write("jdk/bin/java", JAVA);
        write("path/nproc", "#!/bin/sh\n" + nproc + "\n");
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
}
