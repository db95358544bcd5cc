package io.quorate.http.oidc;

import io.quorate.http.oidc.SignInFailure.Reason;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/** The verified claims about a user. */
record UserClaims(String subject, Map<String, Object> claims) {

    private static final int MAX_NAME_LENGTH = 128;

    boolean has(String claim) {
        return find(claims, claim).isPresent();
    }

    /** Adds the claims that this object lacks. */
    UserClaims withFallback(Map<String, Object> otherClaims) {
        Map<String, Object> merged = new HashMap<>(otherClaims);
        claims.forEach((name, value) -> merged.compute(name, (key, fallback) -> value == null ? fallback : value));
        return new UserClaims(subject, merged);
    }

    String name(String claim) throws SignInFailure {
        if (!(find(claims, claim).orElse(null) instanceof String name) || name.isBlank()) {
            throw new SignInFailure(
                    Reason.PROVIDER_MISCONFIGURED,
                    "the provider sent no text in the claim " + claim + " for the subject " + subject
                            + "; extend OIDCScopes, or set OIDCNameClaim to one of " + new TreeSet<>(claims.keySet()));
        }
        if (name.length() > MAX_NAME_LENGTH || name.codePoints().anyMatch(Character::isISOControl)) {
            throw new SignInFailure(
                    Reason.INVALID_TOKEN,
                    "the claim " + claim + " of the subject " + subject + " has control characters or more than "
                            + MAX_NAME_LENGTH + " characters; correct the name at the provider");
        }
        if (claim.equals("email")
                && String.valueOf(claims.get("email_verified")).equals("false")) {
            throw new SignInFailure(
                    Reason.ACCESS_DENIED,
                    "the provider has not verified the address " + name
                            + "; verify the address, or choose another OIDCNameClaim");
        }
        return name.strip();
    }

    /** Accepts a list of names or a single name. Empty if the claim is missing. */
    List<String> groups(String claim) {
        Object value = find(claims, claim).orElse(List.of());
        List<?> values = value instanceof List<?> list ? list : List.of(value);
        return values.stream()
                .filter(String.class::isInstance)
                .map(String.class::cast)
                .toList();
    }

    /**
     * Whether the provider says that it left the groups out. Entra ID does so for a user with more than 200 groups,
     * with a distributed claim (OpenID Connect Core, section 5.6.2) or with {@code hasgroups}.
     */
    boolean omitsGroups(String claim) {
        return !has(claim)
                && ((claims.get("_claim_names") instanceof Map<?, ?> distributed && distributed.containsKey(claim))
                        || (claim.equals("groups")
                                && String.valueOf(claims.get("hasgroups")).equals("true")));
    }

    /** The whole name is tried first, because a claim's name may be a URL, which contains dots. */
    private static Optional<Object> find(Map<?, ?> object, String name) {
        Object value = object.get(name);
        int dot = name.indexOf('.');
        if (value == null && dot > 0 && object.get(name.substring(0, dot)) instanceof Map<?, ?> nested) {
            return find(nested, name.substring(dot + 1));
        }
        return Optional.ofNullable(value);
    }
}
