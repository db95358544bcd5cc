package io.quorate.http;

import java.util.List;
import java.util.Locale;

/**
 * The settings that decide which callers may read and which may write.
 *
 * @param readOnly refuses all changes ({@code ReadOnly})
 * @param user the account for {@link Method#BASIC} and {@link Method#MULTI}; with {@link Method#TOKEN}, the optional
 *     account that creates the first tokens ({@code HTTPAuthUser})
 * @param password never printed ({@code HTTPAuthPassword})
 * @param userHeader the header in which the proxy sends the user name; case-insensitive ({@code AuthUserHeader})
 * @param powerUsers the users who may write behind a proxy; {@code *} allows all ({@code PowerAuthUsers})
 * @param powerGroups the local Unix groups whose members may write behind a proxy ({@code PowerAuthGroups})
 */
public record Authentication(
        Method method,
        boolean readOnly,
        String user,
        String password,
        String userHeader,
        List<String> powerUsers,
        List<String> powerGroups) {

    /** Every caller may read and write. */
    public static final Authentication NONE =
            new Authentication(Method.NONE, false, "", "", "X-Forwarded-User", List.of("*"), List.of());

    /** The values of the {@code AuthenticationMethod} key. */
    public enum Method {
        NONE,
        /** One user name and password for all callers. */
        BASIC,
        /** Like {@link #BASIC}, plus the read-only user {@code readonly} with any password. */
        MULTI,
        /** A reverse proxy sends the user name in a header. */
        PROXY,
        /** Every caller may read. Writing requires a cookie obtained with an access token. */
        TOKEN,
        /**
         * Every caller may read and none may write, which is how orchestrator's unfinished {@code oauth} method
         * behaves.
         */
        READ_ONLY;

        /** An unknown value means no authentication, as in orchestrator. */
        public static Method of(String configValue) {
            return switch (configValue.toLowerCase(Locale.ROOT)) {
                case "basic" -> BASIC;
                case "multi" -> MULTI;
                case "proxy" -> PROXY;
                case "token" -> TOKEN;
                case "oauth" -> READ_ONLY;
                default -> NONE;
            };
        }
    }

    public Authentication {
        powerUsers = List.copyOf(powerUsers);
        powerGroups = List.copyOf(powerGroups);
        if (method == Method.MULTI && user.isEmpty()) {
            throw new IllegalArgumentException(
                    "HTTPAuthUser: AuthenticationMethod \"multi\" needs a user; set HTTPAuthUser and HTTPAuthPassword");
        }
    }

    @Override
    public String toString() {
        return "Authentication[" + method + ", readOnly=" + readOnly + "]";
    }
}
