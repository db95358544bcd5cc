package io.quorate.http;

import io.quorate.model.users.Identity;
import io.quorate.model.users.Permissions;
import io.quorate.model.users.Role;
import io.quorate.service.Requester;
import java.util.Optional;

/**
 * The sender of a request.
 *
 * @param user empty if the authentication method has no user names
 * @param mayWrite whether the caller may request any changes on this node
 * @param identity present for an authenticated caller of a node that has named users
 */
public record Caller(String user, boolean mayWrite, Permissions permissions, Optional<Identity> identity)
        implements Requester.Sender {

    /** A caller without credentials on a node that has named users. */
    public static final Caller ANONYMOUS = new Caller("", false, Permissions.NONE, Optional.empty());

    /** For the authentication methods without roles, where a caller may change either everything or nothing. */
    public Caller(String user, boolean mayWrite) {
        this(user, mayWrite, mayWrite ? Permissions.ADMIN : Permissions.VIEWER, Optional.empty());
    }

    public static Caller of(Identity identity, boolean isNodeReadOnly) {
        boolean mayWrite = !isNodeReadOnly && identity.permissions().hasOnAnyCluster(Role.OPERATOR);
        return new Caller(identity.name(), mayWrite, identity.permissions(), Optional.of(identity));
    }
}
