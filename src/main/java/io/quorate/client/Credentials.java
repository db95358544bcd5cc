package io.quorate.client;

import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * An authentication header that is sent with every request. Its value is never printed.
 *
 * @param header the header's name
 * @param value the header's secret value
 */
public record Credentials(String header, String value) {

    public Credentials {
        if (header.isBlank() || hasControlCharacter(header) || hasControlCharacter(value)) {
            throw new IllegalArgumentException("credentials: '" + header
                    + "' is not a valid header name, or its value contains an invalid character");
        }
    }

    private static boolean hasControlCharacter(String text) {
        return text.chars().anyMatch(c -> c < ' ' || c == 0x7f);
    }

    /** User and password; for {@code AuthenticationMethod} {@code basic} and {@code multi}. */
    public static Credentials basic(String user, String password) {
        byte[] userAndPassword = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
        return new Credentials("Authorization", "Basic " + Base64.getEncoder().encodeToString(userAndPassword));
    }

    /** An access token, {@code public:secret}; for {@code AuthenticationMethod} {@code token}. */
    public static Credentials token(String token) {
        return new Credentials("Cookie", "access-token=" + token);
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
