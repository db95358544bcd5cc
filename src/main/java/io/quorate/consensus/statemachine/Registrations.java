package io.quorate.consensus.statemachine;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.model.InstanceKey;
import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.pcollections.TreePMap;

/**
 * Server pools, host attributes, Pseudo-GTID injections, access tokens for the web UI, and the state of named users.
 *
 * @param pools by name
 * @param hostAttributes by host, then by attribute name; {@link #NO_HOST} holds the attributes that belong to no host
 * @param pseudoGtidInjections the time of the last Pseudo-GTID injection, by cluster name
 * @param accessTokens by public token
 * @param users absent while empty, so that nodes without log format 4 can read the snapshot
 */
public record Registrations(
        SortedMap<String, Pool> pools,
        SortedMap<String, SortedMap<String, HostAttribute>> hostAttributes,
        @JsonProperty("injectedMarkers") SortedMap<String, Instant> pseudoGtidInjections,
        SortedMap<String, AccessToken> accessTokens,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<UserState> users) {

    /** Beyond this count the oldest access token is dropped. */
    static final int MAX_ACCESS_TOKENS = 1_000;

    /** A reusable ("reentrant") access token can be exchanged for at most this many secrets. */
    static final int MAX_SECRETS = 1_000;

    /** The placeholder host for attributes that belong to no host, such as a cluster domain's current primary. */
    public static final String NO_HOST = "*";

    /**
     * The attribute of {@link #NO_HOST} that records the progress of the import on the first start. The name and its
     * values are stored, so they must not change.
     */
    public static final String IMPORT_PROGRESS = "quorate-import";

    public static final Registrations EMPTY =
            new Registrations(TreePMap.empty(), TreePMap.empty(), TreePMap.empty(), TreePMap.empty(), Optional.empty());

    /** A named set of servers that a script submitted, with its expiry time. */
    public record Pool(SortedSet<InstanceKey> members, Instant registeredAt, Instant expiresAt) {
        public Pool {
            members = PersistentCollections.set(members);
        }
    }

    public record HostAttribute(String value, Instant submittedAt) {}

    /**
     * Grants access to the web UI. A user exchanges the public token for a secret, and then authenticates with the
     * secret.
     *
     * @param usableUntil the deadline for exchanging the public token; ignored if {@code isReentrant} is true
     * @param expiresAt when the secrets expire; ignored if {@code isReentrant} is true
     * @param isReentrant whether the token can be exchanged repeatedly, for secrets that do not expire
     * @param secretDigests the hexadecimal SHA-256 of each issued secret; the secrets themselves are not stored
     */
    public record AccessToken(
            String owner,
            Instant generatedAt,
            Instant usableUntil,
            Instant expiresAt,
            boolean isReentrant,
            SortedSet<String> secretDigests) {

        public AccessToken {
            secretDigests = PersistentCollections.set(secretDigests);
        }

        /** Whether the secret with this digest is valid now. */
        public boolean accepts(String secretDigest, Instant now) {
            return secretDigests.contains(secretDigest) && (isReentrant || now.isBefore(expiresAt));
        }

        AccessToken withSecret(String digest) {
            SortedSet<String> digests = PersistentCollections.set(secretDigests).plus(digest);
            return new AccessToken(owner, generatedAt, usableUntil, expiresAt, isReentrant, digests);
        }
    }

    public Registrations {
        pools = PersistentCollections.map(pools);
        hostAttributes = PersistentCollections.map(hostAttributes);
        pseudoGtidInjections = PersistentCollections.map(pseudoGtidInjections);
        accessTokens = PersistentCollections.map(accessTokens);
        users = users.filter(userState -> !userState.equals(UserState.EMPTY));
    }

    public UserState userState() {
        return users.orElse(UserState.EMPTY);
    }

    Registrations with(UserState userState) {
        return new Registrations(pools, hostAttributes, pseudoGtidInjections, accessTokens, Optional.of(userState));
    }

    /** Leaves out access tokens, API tokens and sign-outs. */
    public Registrations withoutCredentials() {
        return new Registrations(pools, hostAttributes, pseudoGtidInjections, TreePMap.empty(), Optional.empty());
    }

    Registrations withPool(String name, Pool pool) {
        SortedMap<String, Pool> updatedPools =
                pool.members().isEmpty() ? ServerMetadata.minus(pools, name) : ServerMetadata.plus(pools, name, pool);
        return new Registrations(updatedPools, hostAttributes, pseudoGtidInjections, accessTokens, users);
    }

    Registrations withHostAttribute(String host, String name, HostAttribute attribute) {
        SortedMap<String, HostAttribute> attributes = ServerMetadata.plus(attributesOf(host), name, attribute);
        return new Registrations(
                pools,
                ServerMetadata.plus(hostAttributes, host, attributes),
                pseudoGtidInjections,
                accessTokens,
                users);
    }

    private SortedMap<String, HostAttribute> attributesOf(String host) {
        return hostAttributes.getOrDefault(host, TreePMap.empty());
    }

    Registrations withInjectedPseudoGtid(String clusterName, Instant at) {
        return new Registrations(
                pools, hostAttributes, ServerMetadata.plus(pseudoGtidInjections, clusterName, at), accessTokens, users);
    }

    Registrations withAccessToken(String publicToken, AccessToken token) {
        SortedMap<String, AccessToken> tokens = ServerMetadata.plus(accessTokens, publicToken, token);
        return new Registrations(pools, hostAttributes, pseudoGtidInjections, withinTokenLimit(tokens), users);
    }

    private static SortedMap<String, AccessToken> withinTokenLimit(SortedMap<String, AccessToken> tokens) {
        if (tokens.size() <= MAX_ACCESS_TOKENS) {
            return tokens;
        }
        return tokens.entrySet().stream()
                .min(Comparator.comparing((Map.Entry<String, AccessToken> e) ->
                                e.getValue().generatedAt())
                        .thenComparing(Map.Entry::getKey))
                .map(oldest -> ServerMetadata.minus(tokens, oldest.getKey()))
                .orElse(tokens);
    }

    /** Removes expired pools and access tokens, and old Pseudo-GTID injection times. */
    Registrations withoutExpired(Instant now, Instant injectionCutoff) {
        return new Registrations(
                filtered(pools, pool -> now.isBefore(pool.expiresAt())),
                hostAttributes,
                filtered(pseudoGtidInjections, at -> at.isAfter(injectionCutoff)),
                filtered(accessTokens, token -> token.isReentrant() || now.isBefore(token.expiresAt())),
                users.map(userState -> userState.withoutExpired(now)));
    }

    static <V> SortedMap<String, V> filtered(SortedMap<String, V> map, Predicate<V> shouldKeep) {
        if (map.values().stream().allMatch(shouldKeep)) {
            return map;
        }
        TreeMap<String, V> remaining = new TreeMap<>(map);
        remaining.values().removeIf(shouldKeep.negate());
        return remaining;
    }
}
