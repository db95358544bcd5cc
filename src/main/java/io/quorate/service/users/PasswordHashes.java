package io.quorate.service.users;

import java.util.regex.Pattern;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;

/**
 * Hashes passwords with bcrypt. Unlike Argon2 and scrypt, bcrypt needs almost no heap, so sign-in attempts cause no
 * garbage collections that could delay a failover.
 */
public final class PasswordHashes {

    /** Each step doubles the time that a check takes. */
    public static final int DEFAULT_COST = 12;

    /** Bcrypt ignores everything after this many bytes. */
    private static final int MAX_PASSWORD_BYTES = 72;

    private static final int SALT_BYTES = 16;

    /** Accepts the costs 4 to 15. A higher cost would make each sign-in take many seconds. */
    private static final Pattern HASH = Pattern.compile("\\$2[aby]\\$(0[4-9]|1[0-5])\\$[./A-Za-z0-9]{53}");

    private PasswordHashes() {}

    /** @throws IllegalArgumentException if the password is empty or too long */
    public static String hash(String password, int cost) {
        if (!hasValidLength(password)) {
            throw new IllegalArgumentException("the password must have 1 to " + MAX_PASSWORD_BYTES + " bytes");
        }
        return OpenBSDBCrypt.generate(Secrets.utf8(password), Secrets.randomBytes(SALT_BYTES), cost);
    }

    public static boolean isHash(String text) {
        return HASH.matcher(text).matches();
    }

    /** Slow by design. */
    public static boolean matches(String password, String hash) {
        return hasValidLength(password) && OpenBSDBCrypt.checkPassword(hash, Secrets.utf8(password));
    }

    private static boolean hasValidLength(String password) {
        return !password.isEmpty() && Secrets.utf8(password).length <= MAX_PASSWORD_BYTES;
    }
}
