package io.quorate.app.command;

import io.quorate.service.users.PasswordHashes;
import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code quorate hash-password}. The password is not an argument, because other users can see a command line. */
@Command(
        name = "hash-password",
        mixinStandardHelpOptions = true,
        description =
                "Reads a password from the terminal or standard input, and prints its hash for the setting Users.")
public final class HashPasswordCommand implements Callable<Integer> {

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before call()
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        Optional<Console> terminal = Terminals.console();
        String password = terminal.isPresent()
                ? promptTwice(terminal.get())
                : new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
        spec.commandLine()
                .getOut()
                .println(PasswordHashes.hash(Objects.requireNonNullElse(password, ""), PasswordHashes.DEFAULT_COST));
        spec.commandLine().getOut().flush();
        return 0;
    }

    private static String promptTwice(Console console) {
        char[] password = console.readPassword("Password: ");
        if (password == null || !Arrays.equals(password, console.readPassword("Repeat the password: "))) {
            throw new IllegalArgumentException("the two passwords differ; run the command again");
        }
        return new String(password);
    }
}
