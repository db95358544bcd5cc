package io.quorate.app.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Runs system commands and waits for them to exit. */
final class Commands {

    private Commands() {}

    /** @param output standard output and standard error, merged */
    record Outcome(int status, String output) {}

    /** @throws IllegalStateException with the command's output, if the command fails */
    static String run(String... command) {
        Outcome outcome = runUnchecked(List.of(command));
        if (outcome.status != 0) {
            throw new IllegalStateException(String.join(" ", command) + ": " + outcome.output.strip());
        }
        return outcome.output;
    }

    static boolean succeeds(String... command) {
        try {
            return runUnchecked(List.of(command)).status == 0;
        } catch (UncheckedIOException commandNotFound) {
            return false;
        }
    }

    /** Does not throw on a non-zero exit status. */
    static Outcome runUnchecked(List<String> command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Outcome(process.waitFor(), output);
        } catch (IOException e) {
            throw new UncheckedIOException(command.get(0) + " cannot be run: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while " + command.get(0) + " ran", e);
        }
    }
}
