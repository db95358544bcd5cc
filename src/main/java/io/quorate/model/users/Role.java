package io.quorate.model.users;

import java.util.Locale;

/** What a user may do. Each role includes the roles before it. */
public enum Role {
    VIEWER,
    OPERATOR,
    ADMIN;

    public boolean includes(Role other) {
        return compareTo(other) >= 0;
    }

    /** The name in the configuration and in the API. */
    public String apiName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
