package io.quorate.http.auth;

import io.quorate.http.Settings;
import io.quorate.statemachine.RegistrationChange.GenerateAccessToken;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;

/** Makes the random halves of access tokens. Safe for use by several threads. */
public final class TokenGenerator {

    /** Characters of an owner's name. */
    public static final int LONGEST_NAME = 200;

    private static final int BYTES = 32;

    private final Settings.Registering times;
    private final SecureRandom random = new SecureRandom();

    public TokenGenerator(Settings settings) {
        this.times = settings.registering();
    }

    /** A token that does not exist yet. */
    public GenerateAccessToken of(String owner, boolean isReentrant, Instant now) {
        return new GenerateAccessToken(
                secret(), owner, now, now.plus(times.tokenUse()), now.plus(times.tokenLife()), isReentrant);
    }

    public String secret() {
        byte[] bytes = new byte[BYTES];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
