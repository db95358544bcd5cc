package io.quorate.model.users;

import java.util.Optional;

/**
 * An authenticated caller of a node that has named users.
 *
 * @param user empty for the nodes' own account ({@code HTTPAuthUser})
 * @param token present if the caller used an API token
 */
public record Identity(String name, Permissions permissions, Optional<NamedUser> user, Optional<ApiToken> token) {

    public static Identity of(NamedUser user, Permissions permissions) {
        return new Identity(user.name(), permissions, Optional.of(user), Optional.empty());
    }

    public static Identity ofNodeAccount(String name) {
        return new Identity(name, Permissions.ADMIN, Optional.empty(), Optional.empty());
    }
}
