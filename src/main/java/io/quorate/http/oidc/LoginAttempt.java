package io.quorate.http.oidc;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One sign-in, from the redirect to the provider until the callback. Any node may receive the callback, so the attempt
 * is stored only in a cookie of the browser. The cookie holds a random secret, and {@code state}, {@code nonce} and the
 * PKCE verifier are digests of the cookie. None of them reveals another, and a changed cookie no longer matches its
 * {@code state}, so the nodes need no shared key.
 */
final class LoginAttempt {

    static final Duration LIFETIME = Duration.ofMinutes(10);

    /** The characters that RFC 3986 allows in a fragment. The length keeps the cookie within browsers' limits. */
    private static final Pattern FRAGMENT = Pattern.compile("[A-Za-z0-9._~!$&'()*+,;=:@/?%-]{0,1000}");

    private static final Pattern COOKIE_VALUE = Pattern.compile("[\\w-]{43}\\.(\\d{1,12})\\.([\\w-]*)");
    private static final SecureRandom RANDOM = new SecureRandom();

    private final String cookieValue;
    private final Instant startedAt;
    private final String fragment;

    private LoginAttempt(String cookieValue, Instant startedAt, String fragment) {
        this.cookieValue = cookieValue;
        this.startedAt = startedAt;
        this.fragment = fragment;
    }

    /** @param returnTo the page of the web UI to show afterwards */
    static LoginAttempt start(String returnTo, Instant now) {
        byte[] secret = new byte[32];
        RANDOM.nextBytes(secret);
        String fragment = asFragment(returnTo);
        String encodedFragment = encode(fragment.getBytes(StandardCharsets.UTF_8));
        return new LoginAttempt(encode(secret) + "." + now.getEpochSecond() + "." + encodedFragment, now, fragment);
    }

    /** Empty if the value is malformed. */
    static Optional<LoginAttempt> fromCookie(String value) {
        Matcher parts = COOKIE_VALUE.matcher(value);
        if (!parts.matches()) {
            return Optional.empty();
        }
        try {
            String fragment = new String(Base64.getUrlDecoder().decode(parts.group(2)), StandardCharsets.UTF_8);
            Instant startedAt = Instant.ofEpochSecond(Long.parseLong(parts.group(1)));
            return Optional.of(new LoginAttempt(value, startedAt, asFragment(fragment)));
        } catch (IllegalArgumentException notBase64) {
            return Optional.empty();
        }
    }

    /** The text without a leading {@code #}; an empty string if it is not a valid URL fragment. */
    static String asFragment(String text) {
        String fragment = text.startsWith("#") ? text.substring(1) : text;
        return FRAGMENT.matcher(fragment).matches() ? fragment : "";
    }

    String cookieValue() {
        return cookieValue;
    }

    /** The page of the web UI to show afterwards, without the {@code #}. */
    String fragment() {
        return fragment;
    }

    boolean isExpired(Instant now) {
        return now.isAfter(startedAt.plus(LIFETIME));
    }

    boolean hasState(String state) {
        return MessageDigest.isEqual(state().getBytes(StandardCharsets.UTF_8), state.getBytes(StandardCharsets.UTF_8));
    }

    String state() {
        return digest("state");
    }

    String nonce() {
        return digest("nonce");
    }

    String codeVerifier() {
        return digest("verifier");
    }

    private String digest(String purpose) {
        try {
            byte[] input = (purpose + ":" + cookieValue).getBytes(StandardCharsets.UTF_8);
            return encode(MessageDigest.getInstance("SHA-256").digest(input));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is unavailable, although every JVM must provide it", e);
        }
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
