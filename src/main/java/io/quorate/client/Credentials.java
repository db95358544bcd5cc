package io.quorate.client;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An authentication header that is sent with every request. Its value is never printed.
 *
 * @param header the header's name
 * @param value the header's secret value
 */
public record Credentials(String header, String value) {

    private static final String BEARER_PREFIX = "Bearer ";
    private static final String ACCESS_TOKEN_PREFIX = "access-token=";

    public Credentials {
        if (header.isBlank() || hasControlCharacter(header) || hasControlCharacter(value)) {
            throw new IllegalArgumentException("credentials: '" + header
                    + "' is not a valid header name, or its value contains an invalid character");
        }
    }

    private static boolean hasControlCharacter(String text) {
        return text.chars().anyMatch(c -> c < ' ' || c == 0x7f);
    }

    /** User and password; for named users, and for {@code AuthenticationMethod} {@code basic} and {@code multi}. */
    public static Credentials basic(String user, String password) {
        byte[] userAndPassword = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
        return new Credentials("Authorization", "Basic " + Base64.getEncoder().encodeToString(userAndPassword));
    }

    /** An access token, {@code public:secret}; for {@code AuthenticationMethod} {@code token}. */
    public static Credentials token(String token) {
        return new Credentials("Cookie", ACCESS_TOKEN_PREFIX + token);
    }

    /** The secret of an API token; for {@code AuthenticationMethod} {@code users}. */
    public static Credentials apiToken(String secret) {
        if (secret.isEmpty() || secret.chars().anyMatch(c -> c <= ' ' || c >= 0x7f)) {
            throw new IllegalArgumentException(
                    "the API token is empty, or contains a space or a character that is not printable ASCII");
        }
        return new Credentials("Authorization", BEARER_PREFIX + secret);
    }

    /** The API token or access token in this header, if any. */
    Optional<String> tokenSecret() {
        return Stream.of(BEARER_PREFIX, ACCESS_TOKEN_PREFIX)
                .filter(value::startsWith)
                .map(prefix -> value.substring(prefix.length()))
                .filter(secret -> !secret.isEmpty())
                .findFirst();
    }

    /** Any header; for {@code AuthenticationMethod} {@code proxy}, or for a proxy in front of the nodes. */
    public static Credentials header(String name, String value) {
        return new Credentials(name.strip(), value.strip());
    }

    @Override
    public String toString() {
        return header + ": (hidden)";
    }
}
