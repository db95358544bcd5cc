package io.quorate.model.users;

import java.time.Instant;

/**
 * A stored API token.
 *
 * @param name the owner's label for the token
 * @param grant the upper limit of the token's rights; the owner's current roles limit them further
 * @param secretDigest the hexadecimal SHA-256 of the token; the token itself is not stored
 */
public record ApiToken(
        String id,
        String name,
        NamedUser owner,
        Grant grant,
        Instant createdAt,
        Instant expiresAt,
        String secretDigest) {

    public boolean isValidAt(Instant now) {
        return now.isBefore(expiresAt);
    }

    public boolean isOwnedBy(NamedUser user) {
        return owner.id().equals(user.id());
    }

    public ApiToken withOwner(NamedUser newOwner) {
        return new ApiToken(id, name, newOwner, grant, createdAt, expiresAt, secretDigest);
    }
}
