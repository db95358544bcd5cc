package io.quorate.cli;

import io.quorate.client.ClientSettings;
import io.quorate.client.ClientTls;
import io.quorate.client.Credentials;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Builds the client's connection settings from the options and the environment. */
final class ConnectionOptions {

    private ConnectionOptions() {}

    /** @throws UsageError naming the option that cannot be used */
    static ClientSettings of(CommandArguments commandArguments) {
        Environment environment = commandArguments.environment();
        String addresses = commandArguments
                .get(Option.API)
                .or(() -> environment.clientVariable("API"))
                .orElse("http://localhost:3000");
        try {
            ClientSettings settings = ClientSettings.of(addresses).withPatience(retryTimeout(commandArguments));
            return withTls(withCredentials(settings, commandArguments), commandArguments);
        } catch (IllegalArgumentException e) {
            throw new UsageError(String.valueOf(e.getMessage()));
        }
    }

    private static Duration retryTimeout(CommandArguments commandArguments) {
        String text = commandArguments.get(Option.TIMEOUT).orElse("10");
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
        String userAndPassword = commandArguments.get(Option.AUTH).orElse(user + ":" + password);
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
        Optional<String> token = commandArguments.get(Option.TOKEN).or(() -> environment.clientVariable("TOKEN"));
        return token.isPresent() ? settings.with(Credentials.token(token.get())) : settings;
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
