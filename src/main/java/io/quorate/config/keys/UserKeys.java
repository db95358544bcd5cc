package io.quorate.config.keys;

import io.quorate.model.Secret;
import java.util.Map;

/** Keys for named users, their roles, sessions and API tokens. */
public final class UserKeys {

    static final Area AREA = new Area("Named users");

    public static final Key<Map<String, String>> USERS = AREA.mapping("Users")
            .from(Origin.QUORATE)
            .doc("[Local users](users.md): maps each name to the output of `quorate hash-password`.");

    public static final Key<Map<String, String>> USER_ROLES = AREA.mapping("UserRoles")
            .from(Origin.QUORATE)
            .doc("Maps a local user, or `oidc:SUBJECT`, to [roles](users.md#roles), such as `admin` or"
                    + " `operator:shop,billing`.");

    public static final Key<Map<String, String>> GROUP_ROLES = AREA.mapping("GroupRoles")
            .from(Origin.QUORATE)
            .doc("Maps a group of the OpenID Connect provider to roles, written as in `UserRoles`.");

    public static final Key<Secret> SESSION_SECRET = AREA.secret("SessionSecret")
            .from(Origin.QUORATE)
            .doc("Signs session cookies: at least 32 random characters, the same on every node. Changing it ends"
                    + " all sessions.");

    public static final Key<Integer> SESSION_EXPIRY_MINUTES = AREA.nonNegativeInteger("SessionExpiryMinutes", 720)
            .between(1, 43_200)
            .from(Origin.QUORATE)
            .doc("How long a session lasts after signing in.");

    public static final Key<Integer> API_TOKEN_MAX_DAYS = AREA.nonNegativeInteger("APITokenMaxDays", 365)
            .between(1, 3_650)
            .from(Origin.QUORATE)
            .doc("The longest lifetime that a new API token may have.");

    private UserKeys() {}
}
