package io.quorate.http;

import io.quorate.model.users.UserDirectory;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The settings that decide which callers may read and which may write.
 *
 * @param readOnly refuses all changes ({@code ReadOnly})
 * @param user the account for {@link Method#BASIC} and {@link Method#MULTI}; with {@link Method#TOKEN}, the optional
 *     account that creates the first tokens; with {@link Method#USERS}, the nodes' own account ({@code HTTPAuthUser})
 * @param password never printed ({@code HTTPAuthPassword})
 * @param userHeader the header in which the proxy sends the user name; case-insensitive ({@code AuthUserHeader})
 * @param powerUsers the users who may write behind a proxy; {@code *} allows all ({@code PowerAuthUsers})
 * @param powerGroups the local Unix groups whose members may write behind a proxy ({@code PowerAuthGroups})
 * @param users the users and roles for {@link Method#USERS}
 * @param oidc the single sign-on provider for {@link Method#USERS}, if any
 */
public record Authentication(
        Method method,
        boolean readOnly,
        String user,
        String password,
        String userHeader,
        List<String> powerUsers,
        List<String> powerGroups,
        UserDirectory users,
        Optional<OidcSettings> oidc) {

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
        /** Named users with roles. */
        USERS,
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
                case "users" -> USERS;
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

    /** For the methods without named users. */
    public Authentication(
            Method method,
            boolean readOnly,
            String user,
            String password,
            String userHeader,
            List<String> powerUsers,
            List<String> powerGroups) {
        this(
                method,
                readOnly,
                user,
                password,
                userHeader,
                powerUsers,
                powerGroups,
                UserDirectory.NONE,
                Optional.empty());
    }

    /** Named users, without single sign-on and without an account for the nodes. */
    public static Authentication withUsers(UserDirectory users) {
        return new Authentication(Method.USERS, false, "", "", "", List.of(), List.of(), users, Optional.empty());
    }

    public boolean hasNamedUsers() {
        return method == Method.USERS;
    }

    @Override
    public String toString() {
        return "Authentication[" + method + ", readOnly=" + readOnly + "]";
    }
}
