package io.quorate.consensus.statemachine;

import io.quorate.model.users.ApiToken;
import io.quorate.model.users.NamedUser;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.pcollections.TreePMap;

/**
 * The API tokens and sign-outs of named users. Sessions themselves are not stored: they are signed cookies.
 *
 * @param apiTokens by token ID
 * @param signOuts by {@link NamedUser#id()}
 */
public record UserState(SortedMap<String, ApiToken> apiTokens, SortedMap<String, SignOuts> signOuts) {

    public static final UserState EMPTY = new UserState(TreePMap.empty(), TreePMap.empty());

    static final int MAX_TOKENS_PER_OWNER = 100;
    static final int MAX_SIGN_OUTS_PER_USER = 100;

    /**
     * One user's sessions that were ended before their expiry.
     *
     * @param expiryBySessionId when each session would have expired
     * @param endedUpTo every session that expires at or before this time is ended too. This keeps a session ended
     *     after its entry was dropped to bound the map.
     */
    public record SignOuts(SortedMap<String, Instant> expiryBySessionId, Instant endedUpTo) {

        private static final SignOuts NONE = new SignOuts(TreePMap.empty(), Instant.EPOCH);

        public SignOuts {
            expiryBySessionId = PersistentCollections.map(expiryBySessionId);
        }

        private SignOuts with(String sessionId, Instant expiresAt) {
            SortedMap<String, Instant> sessions = ServerMetadata.plus(expiryBySessionId, sessionId, expiresAt);
            if (sessions.size() <= MAX_SIGN_OUTS_PER_USER) {
                return new SignOuts(sessions, endedUpTo);
            }
            Instant earliestExpiry = Collections.min(sessions.values());
            return new SignOuts(sessions, Collections.max(List.of(endedUpTo, earliestExpiry)))
                    .withoutExpired(earliestExpiry);
        }

        private SignOuts withoutExpired(Instant now) {
            return new SignOuts(Registrations.filtered(expiryBySessionId, now::isBefore), endedUpTo);
        }
    }

    public UserState {
        apiTokens = PersistentCollections.map(apiTokens);
        signOuts = PersistentCollections.map(signOuts);
    }

    public boolean isSessionEnded(String userId, String sessionId, Instant expiresAt) {
        SignOuts ofUser = signOuts.getOrDefault(userId, SignOuts.NONE);
        return ofUser.expiryBySessionId().containsKey(sessionId) || !expiresAt.isAfter(ofUser.endedUpTo());
    }

    public UserState withEndedSession(String userId, String sessionId, Instant expiresAt) {
        SignOuts ofUser = signOuts.getOrDefault(userId, SignOuts.NONE).with(sessionId, expiresAt);
        return new UserState(apiTokens, ServerMetadata.plus(signOuts, userId, ofUser));
    }

    /** Includes expired tokens that have not been removed yet. */
    public List<ApiToken> tokensOf(NamedUser owner) {
        return apiTokens.values().stream()
                .filter(token -> token.isOwnedBy(owner))
                .toList();
    }

    UserState withToken(ApiToken token) {
        return new UserState(ServerMetadata.plus(apiTokens, token.id(), token), signOuts);
    }

    UserState withoutToken(String id) {
        return new UserState(ServerMetadata.minus(apiTokens, id), signOuts);
    }

    public UserState withoutExpired(Instant now) {
        SortedMap<String, SignOuts> remaining = new TreeMap<>(signOuts);
        remaining.replaceAll((userId, ofUser) -> ofUser.withoutExpired(now));
        remaining
                .values()
                .removeIf(ofUser -> ofUser.expiryBySessionId().isEmpty() && !now.isBefore(ofUser.endedUpTo()));
        return new UserState(Registrations.filtered(apiTokens, token -> token.isValidAt(now)), remaining);
    }
}
