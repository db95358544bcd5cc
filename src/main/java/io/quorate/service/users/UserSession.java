package io.quorate.service.users;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.model.Secret;
import io.quorate.model.users.NamedUser;
import io.quorate.model.users.UserDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * A signed-in browser. The cookie holds this record and its signature, so every node can verify a session without the
 * replicated log, and users can sign in while the quorum is lost.
 *
 * @param passwordSignature changes with the local user's password hash, so that a new password ends the session
 */
public record UserSession(String id, NamedUser user, long expiresAtMillis, String passwordSignature) {

    private static final ObjectMapper JSON = new ObjectMapper();

    static UserSession start(NamedUser user, UserDirectory directory, Instant now) {
        return new UserSession(
                Secrets.randomHex(16),
                user,
                now.plus(directory.sessionLifetime()).toEpochMilli(),
                passwordSignature(user, directory));
    }

    Instant expiresAt() {
        return Instant.ofEpochMilli(expiresAtMillis);
    }

    String toCookieValue(UserDirectory directory) {
        List<String> fields = new ArrayList<>(List.of(
                id, Long.toString(expiresAtMillis), passwordSignature, user.issuer(), user.subject(), user.name()));
        fields.addAll(user.groups());
        String payload = Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(Secrets.utf8(JSON.valueToTree(fields).toString()));
        return payload + "." + signature(payload, directory);
    }

    /** Empty unless this installation signed the cookie, and the user's password is unchanged. */
    static Optional<UserSession> fromCookieValue(String value, UserDirectory directory) {
        String[] parts = value.split("\\.", 2);
        if (parts.length < 2 || !Secrets.areEqual(parts[1], signature(parts[0], directory))) {
            return Optional.empty();
        }
        List<String> fields;
        try {
            fields = List.of(JSON.readValue(Base64.getUrlDecoder().decode(parts[0]), String[].class));
        } catch (IOException e) {
            throw new UncheckedIOException("a session cookie with a valid signature cannot be read", e);
        }
        NamedUser user = new NamedUser(fields.get(3), fields.get(4), fields.get(5), fields.subList(6, fields.size()));
        return Optional.of(new UserSession(fields.get(0), user, Long.parseLong(fields.get(1)), fields.get(2)))
                .filter(session -> session.passwordSignature().equals(passwordSignature(user, directory)));
    }

    /** Change the prefix whenever the fields change, so that other versions reject the cookie. */
    private static String signature(String payload, UserDirectory directory) {
        return Secrets.sign(directory.sessionSecret(), "session-1 " + payload);
    }

    private static String passwordSignature(NamedUser user, UserDirectory directory) {
        Secret hash = directory.passwordHashes().getOrDefault(user.subject(), Secret.NONE);
        return user.isLocal() ? Secrets.sign(directory.sessionSecret(), "password " + hash.reveal()) : "";
    }
}
