package io.quorate.model.users;

/** What a user may do. Each role includes the roles before it. */
public enum Role {
    VIEWER,
    OPERATOR,
    ADMIN
}
