package io.quorate.consensus.statemachine;

import io.quorate.model.users.ApiToken;
import io.quorate.model.users.NamedUser;
import java.time.Instant;

/** Changes to the {@link UserState}. */
public sealed interface UserChange extends Change {

    @Override
    default int format() {
        return Formats.V4;
    }

    /** Refused if the ID exists, or if the owner has too many tokens. */
    record CreateApiToken(ApiToken token) implements UserChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            UserState users = state.registrations().userState();
            if (users.apiTokens().containsKey(token.id())) {
                return Transition.refused(state, "an API token with this ID already exists; repeat the request");
            }
            long validTokens = users.tokensOf(token.owner()).stream()
                    .filter(existing -> existing.isValidAt(token.createdAt()))
                    .count();
            return validTokens >= UserState.MAX_TOKENS_PER_OWNER
                    ? Transition.refused(
                            state, "a user can have at most " + validTokens + " API tokens; revoke one first")
                    : done(state, users.withToken(token));
        }
    }

    /** Does nothing if the token is unknown. */
    record RevokeApiToken(String id) implements UserChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            return done(state, state.registrations().userState().withoutToken(id));
        }
    }

    /** Gives the owner's API tokens the name and groups that the provider reported at the latest sign-in. */
    record UpdateTokenOwner(NamedUser owner) implements UserChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            UserState users = state.registrations().userState();
            for (ApiToken token : users.tokensOf(owner)) {
                users = users.withToken(token.withOwner(owner));
            }
            return done(state, users);
        }
    }

    /** Records a sign-out, until the session would have expired. */
    record EndSession(String userId, String sessionId, Instant expiresAt) implements UserChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            return done(state, state.registrations().userState().withEndedSession(userId, sessionId, expiresAt));
        }
    }

    private static Transition done(ReplicatedState state, UserState users) {
        return Transition.done(state.with(state.registrations().with(users)));
    }
}
