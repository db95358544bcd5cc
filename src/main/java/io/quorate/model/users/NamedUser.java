package io.quorate.model.users;

import java.util.List;

/**
 * A person who has signed in.
 *
 * @param issuer the OpenID Connect issuer; an empty string for a local user
 * @param subject identifies the person at the issuer
 * @param name the name that the audit log records
 */
public record NamedUser(String issuer, String subject, String name, List<String> groups) {}
