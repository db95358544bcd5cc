package io.quorate.service.users;

import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.UserChange;
import io.quorate.consensus.statemachine.UserState;
import io.quorate.model.users.NamedUser;
import io.quorate.model.users.UserDirectory;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Starts, verifies and ends {@link UserSession sessions}. Thread-safe. */
public final class UserSessions {

    private static final long SIGN_OUT_WAIT_SECONDS = 2;

    private final ReplicatedLog log;
    private final InstantSource clock;
    private final Executor delayedExecutor;

    /** The sign-outs on this node. They apply here at once, even if the replicated log is unavailable. */
    private volatile UserState localSignOuts = UserState.EMPTY;

    private final AtomicBoolean isRetryScheduled = new AtomicBoolean();

    /** @param delayedExecutor runs a task after a few seconds */
    public UserSessions(ReplicatedLog log, InstantSource clock, Executor delayedExecutor) {
        this.log = log;
        this.clock = clock;
        this.delayedExecutor = delayedExecutor;
    }

    /** Returns the cookie's value. */
    public String start(NamedUser user, UserDirectory directory) {
        return UserSession.start(user, directory, clock.instant()).toCookieValue(directory);
    }

    /** Empty if the cookie is forged, or if its session has expired or ended. */
    public Optional<UserSession> find(String cookieValue, UserDirectory directory) {
        return UserSession.fromCookieValue(cookieValue, directory)
                .filter(session -> clock.instant().isBefore(session.expiresAt()))
                .filter(session -> !isEnded(session, localSignOuts) && !isEnded(session, replicatedState()));
    }

    /**
     * Ends the session on this node at once, and on the other nodes through the replicated log. Never fails: if the log
     * is unavailable, the sign-out is proposed again until it is stored.
     */
    public CompletionStage<Void> end(UserSession session) {
        endLocally(session);
        return propose(new UserChange.EndSession(session.user().id(), session.id(), session.expiresAt()))
                .toCompletableFuture()
                .completeOnTimeout(null, SIGN_OUT_WAIT_SECONDS, TimeUnit.SECONDS);
    }

    private synchronized void endLocally(UserSession session) {
        localSignOuts = localSignOuts
                .withoutExpired(clock.instant())
                .withEndedSession(session.user().id(), session.id(), session.expiresAt());
    }

    private CompletionStage<Void> propose(UserChange.EndSession signOut) {
        return log.propose(signOut).handle((outcome, failure) -> {
            if (failure != null && isRetryScheduled.compareAndSet(false, true)) {
                delayedExecutor.execute(this::proposeMissingSignOuts);
            }
            return null;
        });
    }

    private void proposeMissingSignOuts() {
        isRetryScheduled.set(false);
        UserState replicated = replicatedState();
        localSignOuts
                .withoutExpired(clock.instant())
                .signOuts()
                .forEach((userId, ofUser) -> ofUser.expiryBySessionId().forEach((sessionId, expiresAt) -> {
                    if (!replicated.isSessionEnded(userId, sessionId, expiresAt)) {
                        propose(new UserChange.EndSession(userId, sessionId, expiresAt));
                    }
                }));
    }

    private UserState replicatedState() {
        return log.state().registrations().userState();
    }

    private static boolean isEnded(UserSession session, UserState signOuts) {
        return signOuts.isSessionEnded(session.user().id(), session.id(), session.expiresAt());
    }
}
