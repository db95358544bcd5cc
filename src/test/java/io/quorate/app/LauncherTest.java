package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The JVM options that {@code bin/quorate} chooses, with a {@code java} that prints its arguments. */
class LauncherTest {

    private static final String LEVEL = "-XX:TieredStopAtLevel=";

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
        for (String script : List.of("bin/quorate", "bin/lib/java.sh", "bin/lib/layout.sh")) {
            write(script, Files.readString(Path.of(script)));
        }
        write("lib/build-id", "test\n");
        write("jdk/release", "JAVA_VERSION=\"17.0.1\"\n");
        write("jdk/bin/java", "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
        write("path/nproc", "#!/bin/sh\n" + nproc + "\n");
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

        List<String> arguments = new String(launcher.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .toList();

        assertThat(arguments).endsWith("io.quorate.app.Main", command);
        assertThat(arguments.stream()
                        .filter(argument -> argument.startsWith(LEVEL))
                        .reduce((earlier, later) -> later))
                .isEqualTo(Optional.ofNullable(level).map(LEVEL::concat));
    }

    private void write(String name, String content) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }
}
