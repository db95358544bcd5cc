package io.quorate.model.users;

import java.util.List;

/**
 * A person who has signed in.
 *
 * @param issuer the OpenID Connect issuer; an empty string for a local user
 * @param subject identifies the person at the issuer
 * @param name the name that the audit log records
 */
public record NamedUser(String issuer, String subject, String name, List<String> groups) {

    public NamedUser {
        groups = List.copyOf(groups);
    }

    public static NamedUser local(String name) {
        return new NamedUser("", name, name, List.of());
    }

    public boolean isLocal() {
        return issuer.isEmpty();
    }

    /** Identifies the person. The name does not, because two people at a provider can have the same name. */
    public String id() {
        return issuer + " " + subject;
    }
}
