package io.quorate.http.auth;

import io.quorate.consensus.statemachine.RegistrationChange.GenerateAccessToken;
import io.quorate.http.HttpSettings;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;

/** Generates access tokens and their secrets. Thread-safe. */
public final class TokenGenerator {

    /** The maximum length of an owner's name, in characters. */
    public static final int MAX_OWNER_LENGTH = 200;

    private static final int SECRET_BYTES = 32;

    private final HttpSettings.RegistrationSettings registrationSettings;
    private final SecureRandom random = new SecureRandom();

    public TokenGenerator(HttpSettings settings) {
        this.registrationSettings = settings.registration();
    }

    /** Builds a change that creates a token, for the caller to propose. A reentrant token can be used repeatedly. */
    public GenerateAccessToken newToken(String owner, boolean isReentrant, Instant now) {
        return new GenerateAccessToken(
                newSecret(),
                owner,
                now,
                now.plus(registrationSettings.tokenUseExpiry()),
                now.plus(registrationSettings.tokenExpiry()),
                isReentrant);
    }

    public String newSecret() {
        byte[] bytes = new byte[SECRET_BYTES];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
