package io.quorate.service.users;

import io.quorate.config.Checks;
import io.quorate.config.Configuration;
import io.quorate.config.keys.HttpSecurityKeys;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.OidcKeys;
import io.quorate.config.keys.RaftKeys;
import io.quorate.config.keys.UserKeys;
import io.quorate.model.users.Grant;
import io.quorate.model.users.UserDirectory;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks the settings of named users. A configuration with which a user or a node could never sign in is an error. */
public final class UserChecks {

    private static final int MIN_SESSION_SECRET_LENGTH = 32;

    /** Basic authentication cannot carry a colon in a name. */
    private static final Pattern USER_NAME = Pattern.compile("[^:\\s\\p{Cntrl}]{1,100}");

    private final Configuration config;
    private final Checks checks;
    private final Map<String, String> localUsers;
    private final boolean hasProvider;

    private UserChecks(Configuration config, Checks checks) {
        this.config = config;
        this.checks = checks;
        this.localUsers = config.get(UserKeys.USERS);
        this.hasProvider = !config.get(OidcKeys.ISSUER).isEmpty();
    }

    public static void check(Configuration config, Checks checks) {
        UserChecks userChecks = new UserChecks(config, checks);
        if (config.get(HttpSecurityKeys.AUTHENTICATION_METHOD).equals("users")) {
            userChecks.checkSessionSecret();
            userChecks.checkRoles(UserKeys.USER_ROLES);
            userChecks.checkRoles(UserKeys.GROUP_ROLES);
            userChecks.checkLocalUsers();
            userChecks.checkRoleHolders();
            userChecks.checkNodeAccount();
        } else {
            userChecks.reportUnusedKeys();
        }
    }

    private void reportUnusedKeys() {
        Stream.of(UserKeys.USERS, UserKeys.USER_ROLES, UserKeys.GROUP_ROLES)
                .filter(key -> !config.get(key).isEmpty())
                .findFirst()
                .ifPresent(key -> {
                    String problem = "has no effect; set AuthenticationMethod to \"users\"";
                    if (config.get(HttpSecurityKeys.AUTHENTICATION_METHOD).isEmpty()) {
                        error(key, problem + ", or the node would ask for no password");
                    } else {
                        checks.warn(key, key + " " + problem, HttpSecurityKeys.AUTHENTICATION_METHOD);
                    }
                });
    }

    private void checkSessionSecret() {
        if (config.get(UserKeys.SESSION_SECRET).reveal().length() < MIN_SESSION_SECRET_LENGTH) {
            error(
                    UserKeys.SESSION_SECRET,
                    "needs at least " + MIN_SESSION_SECRET_LENGTH + " characters; set it on every node to the same"
                            + " output of: openssl rand -hex 32");
        }
    }

    private void checkRoles(Key<Map<String, String>> key) {
        config.get(key).forEach((holder, roles) -> {
            try {
                Grant.parseList(roles);
            } catch (IllegalArgumentException e) {
                error(key, "has an invalid entry for \"" + holder + "\": " + e.getMessage());
            }
        });
    }

    private void checkLocalUsers() {
        if (localUsers.isEmpty() && !hasProvider) {
            error(
                    UserKeys.USERS,
                    "is empty, so no person can sign in; add a user with 'quorate hash-password', or set OIDCIssuer");
        }
        localUsers.forEach((name, hash) -> {
            if (!USER_NAME.matcher(name).matches()) {
                error(
                        UserKeys.USERS,
                        "has the name \"" + name + "\"; use 1 to 100 characters without colons or spaces");
            } else if (!PasswordHashes.isHash(hash)) {
                error(
                        UserKeys.USERS,
                        "has no valid password hash for " + name + "; use the output of 'quorate hash-password'");
            } else if (!config.get(UserKeys.USER_ROLES).containsKey(name)) {
                error(
                        UserKeys.USER_ROLES,
                        "gives the user " + name + " no role; add \"" + name
                                + "\": \"viewer\", or remove the user from Users");
            }
        });
    }

    private void checkRoleHolders() {
        boolean hasProviderRoles = !config.get(UserKeys.GROUP_ROLES).isEmpty();
        for (String holder : config.get(UserKeys.USER_ROLES).keySet()) {
            if (holder.startsWith(UserDirectory.PROVIDER_PREFIX)) {
                hasProviderRoles = true;
            } else if (!localUsers.containsKey(holder)) {
                checks.warn(
                        UserKeys.USER_ROLES,
                        "UserRoles names \"" + holder + "\", who is not in Users; remove the entry, or write"
                                + " \"oidc:SUBJECT\" for a user of the provider",
                        UserKeys.USERS);
            }
        }
        if (hasProvider && !hasProviderRoles) {
            error(
                    UserKeys.GROUP_ROLES,
                    "is empty, so no user of OIDCIssuer can sign in; add a group, such as {\"dba\": \"operator\"}");
        } else if (!hasProvider && hasProviderRoles) {
            checks.warn(
                    UserKeys.GROUP_ROLES,
                    "GroupRoles and \"oidc:\" entries in UserRoles have no effect; set OIDCIssuer",
                    UserKeys.USER_ROLES,
                    OidcKeys.ISSUER);
        }
    }

    private void checkNodeAccount() {
        String account = config.get(HttpSecurityKeys.HTTP_AUTH_USER);
        if (account.isEmpty()) {
            if (!config.get(RaftKeys.RAFT_JOIN).isEmpty()) {
                error(
                        HttpSecurityKeys.HTTP_AUTH_USER,
                        "is not set, so the nodes in RaftJoin would refuse this node; set HTTPAuthUser and"
                                + " HTTPAuthPassword to the same values on every node");
            }
        } else if (config.get(HttpSecurityKeys.HTTP_AUTH_PASSWORD).isEmpty()) {
            error(HttpSecurityKeys.HTTP_AUTH_PASSWORD, "is empty, but HTTPAuthUser has the role admin; set a password");
        } else if (localUsers.containsKey(account)) {
            error(
                    HttpSecurityKeys.HTTP_AUTH_USER,
                    "is also a name in Users; give the nodes' account a name of its own");
        }
    }

    private void error(Key<?> key, String problem) {
        checks.error(key, key + " " + problem, HttpSecurityKeys.AUTHENTICATION_METHOD);
    }
}
