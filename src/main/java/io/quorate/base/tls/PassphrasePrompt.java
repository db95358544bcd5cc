package io.quorate.base.tls;

import java.io.Console;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Asks on the terminal for the passphrase of an encrypted key, once per key file. The passphrase is kept, so that a
 * renewed key can be read without another prompt.
 */
public final class PassphrasePrompt {

    private static final Map<Path, char[]> CACHED_PASSPHRASES = new ConcurrentHashMap<>();

    private PassphrasePrompt() {}

    /** The passphrase, asked for if it was not entered before; empty if there is no terminal. */
    @SuppressWarnings(
            "SystemConsoleNull") // a console without a terminal reads standard input, and returns null at its end
    public static Optional<char[]> ask(Path keyFile) {
        Console console = System.console();
        if (console != null) {
            CACHED_PASSPHRASES.computeIfAbsent(
                    keyFile.toAbsolutePath(), file -> console.readPassword("Passphrase of %s: ", file));
        }
        return cachedPassphrase(keyFile);
    }

    /**
     * The passphrase that was entered earlier, if any. Never prompts, so it is safe on threads that open connections.
     */
    public static Optional<char[]> cachedPassphrase(Path keyFile) {
        return Optional.ofNullable(CACHED_PASSPHRASES.get(keyFile.toAbsolutePath()));
    }
}
