package io.quorate.cli.top;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs {@code quorate-client top} in a private tmux server. After the command exits, the pane shows its exit code and
 * whether the terminal mode was restored.
 */
public final class TmuxConsole implements AutoCloseable {

    /** Wide enough for every table, even with the longest loopback addresses (they depend on the process ID). */
    public static final int COLUMNS = 160;

    private final Path socket;

    /** @param variables environment variables for the client, each as {@code NAME=value} */
    public TmuxConsole(Path folder, String... variables) throws IOException {
        this("io.quorate.cli.ClientMain top", folder, variables);
    }

    /** @param program a main class and its arguments */
    TmuxConsole(String program, Path folder, String... variables) throws IOException {
        Path directory = Files.createTempDirectory(folder, "");
        socket = directory.resolve("s");
        Path script = Files.writeString(directory.resolve("run"), """
                before=$(stty -g)
                env -u NO_COLOR "$@" '%s/bin/java' -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp '%s' \
                -Dquorate.client.terminal=true -Dquorate.client.keyboard=true -Dquorate.client.unicode=true \
                %s
                echo "exit=$?"
                [ "$before" = "$(stty -g)" ] && echo restored
                sleep 120
                """.formatted(
                        System.getProperty("java.home"), System.getProperty("java.class.path"), program));
        runTmux(List.of("new-session", "-d", "-x", "" + COLUMNS, "-y", "40", "sh", script.toString()), variables);
    }

    /** Sends keys, written in tmux's notation: {@code Enter}, {@code C-c}, or text. */
    public void press(String... keys) {
        runTmux(List.of("send-keys"), keys);
    }

    public void resize(int columns, int rows) {
        runTmux(List.of("resize-window", "-x", "" + columns, "-y", "" + rows));
    }

    public String screen() {
        return runTmux(List.of("capture-pane", "-p"));
    }

    public boolean hasColor() {
        return Pattern.compile("\\e\\[(\\d+;)*[34][0-8][;m]")
                .matcher(runTmux(List.of("capture-pane", "-p", "-e")))
                .find();
    }

    /** Waits until the screen matches all of these regular expressions. */
    public void awaitScreen(String... patterns) {
        await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
            String screen = screen();
            Stream.of(patterns).forEach(pattern -> assertThat(screen).containsPattern(pattern));
        });
    }

    private String runTmux(List<String> command, String... arguments) {
        List<String> commandLine = new ArrayList<>(List.of("tmux", "-u", "-f", "/dev/null", "-S", socket.toString()));
        commandLine.addAll(command);
        commandLine.addAll(List.of(arguments));
        try {
            Process process =
                    new ProcessBuilder(commandLine).redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.onExit().join().exitValue()).as(output).isZero();
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot run tmux; on Debian: apt-get install tmux", e);
        }
    }

    @Override
    public void close() {
        runTmux(List.of("kill-server"));
    }
}
