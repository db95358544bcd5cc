package io.quorate.cli;

import io.quorate.client.ClientSettings;
import io.quorate.client.ClientTls;
import io.quorate.client.Credentials;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Builds the client's connection settings from the options and the environment. */
final class ConnectionOptions {

    static final String CREDENTIALS_HINT = "Give an API token with QUORATE_TOKEN or --token-file, or a user and"
            + " password with QUORATE_AUTH_USER and QUORATE_AUTH_PASSWORD.";

    private ConnectionOptions() {}

    /** @throws UsageError naming the option that cannot be used */
    static ClientSettings of(CommandArguments commandArguments) {
        return of(commandArguments, Duration.ofSeconds(10));
    }

    /** @param defaultRetryTimeout applies unless {@code --timeout} is given */
    static ClientSettings of(CommandArguments commandArguments, Duration defaultRetryTimeout) {
        Environment environment = commandArguments.environment();
        String addresses = commandArguments
                .get(Option.API)
                .or(() -> environment.clientVariable("API"))
                .orElse("http://localhost:3000");
        try {
            ClientSettings settings = ClientSettings.of(addresses)
                    .withPatience(commandArguments
                            .get(Option.TIMEOUT)
                            .map(ConnectionOptions::retryTimeout)
                            .orElse(defaultRetryTimeout));
            return withTls(withCredentials(settings, commandArguments), commandArguments);
        } catch (IllegalArgumentException e) {
            throw new UsageError(String.valueOf(e.getMessage()));
        }
    }

    private static Duration retryTimeout(String text) {
        try {
            return Duration.ofMillis((long) (Double.parseDouble(text) * 1_000));
        } catch (NumberFormatException e) {
            throw new UsageError("--timeout " + text + ": not a number of seconds");
        }
    }

    private static ClientSettings withCredentials(ClientSettings baseSettings, CommandArguments commandArguments) {
        Environment environment = commandArguments.environment();
        ClientSettings settings = baseSettings;
        String user = environment.clientVariable("AUTH_USER").orElse("");
        String password = environment.clientVariable("AUTH_PASSWORD").orElse("");
        // A request has only one Authorization header. Options override variables, and among the variables an API
        // token overrides the password.
        Optional<String> token = token(commandArguments);
        boolean isApiToken = token.filter(text -> !text.contains(":")).isPresent();
        String userAndPassword = commandArguments.get(Option.AUTH).orElse(isApiToken ? "" : user + ":" + password);
        if (userAndPassword.length() > 1) {
            int colon = userAndPassword.indexOf(':');
            settings = settings.with(
                    colon < 0
                            ? Credentials.basic(userAndPassword, "")
                            : Credentials.basic(
                                    userAndPassword.substring(0, colon), userAndPassword.substring(colon + 1)));
        }
        Optional<String> header =
                commandArguments.get(Option.HEADERS_AUTH).or(() -> environment.clientVariable("AUTH_USER_HEADER"));
        if (header.isPresent()) {
            int colon = header.get().indexOf(':');
            if (colon <= 0) {
                throw new UsageError("-e: expected HEADER:VALUE, such as X-Forwarded-User:me");
            }
            settings = settings.with(Credentials.header(
                    header.get().substring(0, colon), header.get().substring(colon + 1)));
        }
        if (token.isEmpty()) {
            return settings;
        }
        return isApiToken
                ? withApiToken(settings, token.get(), commandArguments)
                : settings.with(Credentials.token(token.get()));
    }

    private static ClientSettings withApiToken(
            ClientSettings settings, String token, CommandArguments commandArguments) {
        if (settings.credentials().stream().noneMatch(header -> header.header().equalsIgnoreCase("Authorization"))) {
            return settings.with(Credentials.apiToken(token));
        }
        if (commandArguments.has(Option.TOKEN) || commandArguments.has(Option.TOKEN_FILE)) {
            throw new UsageError("Both an API token and a password were given; remove one of them");
        }
        return settings;
    }

    /** Returns an access token, which has the form {@code public:secret}, or an API token, which has no colon. */
    private static Optional<String> token(CommandArguments commandArguments) {
        return commandArguments
                .get(Option.TOKEN)
                .or(() -> commandArguments.get(Option.TOKEN_FILE).map(ConnectionOptions::readTokenFile))
                .or(() -> commandArguments.environment().clientVariable("TOKEN"))
                .map(String::strip);
    }

    /** The errors omit the file's name, because a user may have given the token itself in its place. */
    private static String readTokenFile(String name) {
        try {
            return Files.readString(Path.of(name), StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException e) {
            throw new UsageError("--token-file: the file does not exist");
        } catch (AccessDeniedException e) {
            throw new UsageError("--token-file: no permission to read the file");
        } catch (IOException e) {
            throw new UsageError("--token-file: the file cannot be read; give the path of a regular file");
        }
    }

    private static ClientSettings withTls(ClientSettings baseSettings, CommandArguments commandArguments) {
        Environment environment = commandArguments.environment();
        Optional<Path> trustedCertificates = commandArguments
                .get(Option.CA)
                .or(() -> environment.clientVariable("CA"))
                .map(Path::of);
        Optional<Path> certificate = commandArguments
                .get(Option.CERT)
                .or(() -> environment.clientVariable("CERT"))
                .map(Path::of);
        Optional<Path> key = commandArguments
                .get(Option.KEY)
                .or(() -> environment.clientVariable("KEY"))
                .map(Path::of);
        if (trustedCertificates.isEmpty() && certificate.isEmpty()) {
            return baseSettings;
        }
        String password = environment.clientVariable("STORE_PASSWORD").orElse("");
        return baseSettings.withTls(ClientTls.context(trustedCertificates, password, certificate, key));
    }
}
