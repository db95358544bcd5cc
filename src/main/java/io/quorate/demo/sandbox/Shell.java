package io.quorate.demo.sandbox;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Runs a short external command and collects its output. */
final class Shell {

    /**
     * The result of a command.
     *
     * @param exitCode 0 for success; 124 after a timeout, as with timeout(1)
     * @param output both streams, in the order written
     */
    record Result(int exitCode, String output) {

        boolean isSuccess() {
            return exitCode == 0;
        }

        /** The last line, for a message. */
        String lastLine() {
            String trimmed = output.strip();
            return trimmed.substring(trimmed.lastIndexOf('\n') + 1);
        }
    }

    private Shell() {}

    static Result run(Duration timeout, Path folder, List<String> command) {
        return run(timeout, folder, Map.of(), Optional.empty(), command);
    }

    static Result run(
            Duration timeout,
            Path folder,
            Map<String, String> environment,
            Optional<Path> input,
            List<String> command) {
        try {
            Path output = Files.createTempFile("quorate-", ".out");
            try {
                return run(timeout, folder, environment, input, output, command);
            } finally {
                Files.deleteIfExists(output);
            }
        } catch (IOException e) {
            return new Result(127, command.get(0) + ": " + e.getMessage());
        }
    }

    private static Result run(
            Duration timeout,
            Path folder,
            Map<String, String> environment,
            Optional<Path> input,
            Path output,
            List<String> command)
            throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        input.ifPresent(file -> builder.redirectInput(file.toFile()));
        builder.environment().putAll(environment);
        builder.environment().put("LC_ALL", "C");
        Process process = Launcher.start(builder);
        boolean hasExited = awaitExit(process, timeout);
        String outputText;
        try (InputStream in = Files.newInputStream(output)) {
            outputText = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
        return hasExited
                ? new Result(process.exitValue(), outputText)
                : new Result(124, outputText + "\nstopped after " + timeout.toSeconds() + " s");
    }

    private static boolean awaitExit(Process process, Duration timeout) {
        try {
            if (process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                return true;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        process.destroyForcibly();
        return false;
    }
}
