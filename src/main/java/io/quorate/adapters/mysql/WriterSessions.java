package io.quorate.adapters.mysql;

import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a late statement from taking effect. The network can hold a request for minutes, and a server runs it even if its
 * sender has given up, lost its leadership or died.
 *
 * <ol>
 *   <li>Before its first change, a writer marks its session on the server, and <em>then</em> checks its claim.
 *   <li>Before the leader reads or changes a server, it kills the stale marked sessions there: those of earlier epochs, of
 *       abandoned calls, and of claims that have ended while a statement is on its way. This is the <em>sweep</em>.
 * </ol>
 *
 * A session that passed the check was marked before the next leader's lease began, so one sweep in each epoch finds it.
 * There is one instance per node. Thread-safe.
 */
public final class WriterSessions {

    private static final Logger LOG = LoggerFactory.getLogger(WriterSessions.class);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    /** A sweep is part of a probe, so it must not wait long. The next call takes up what is left. */
    private static final Duration MAX_WAIT = Duration.ofMillis(250);

    private static final long NO_EPOCH = Long.MIN_VALUE;

    /** Says who may end a session. */
    public enum Mark {
        /** The leader's sweep. */
        WRITER,
        /** A node that has a quorum again. */
        ISOLATION
    }

    /** The statements that the protocol needs, on one open session. */
    public interface Commands<E extends Exception> {

        long sessionId();

        /** Returns false if the server has no free mark. */
        boolean mark(Mark mark) throws E;

        Set<Long> listMarked(Mark mark) throws E;

        Map<Long, SessionActivity> readActivities(Set<Long> sessionIds) throws E;

        void kill(long sessionId) throws E;

        /** Returns how long the pause took, including the network's latency. */
        Duration pause(Duration time) throws E;

        E refusal(String reason);
    }

    private final Map<InstanceKey, ServerState> servers = new ConcurrentHashMap<>();
    private volatile Supplier<OptionalLong> leaderEpoch = OptionalLong::empty;

    /** @param epoch empty while this node does not hold the lease. Until this call, no session is ever killed */
    public void followLeadership(Supplier<OptionalLong> epoch) {
        leaderEpoch = epoch;
    }

    /** Allows changes on the session, or throws. After an exception the caller must close the session, which may be marked. */
    public <E extends Exception> Admission admit(InstanceKey key, WriteClaim claim, Commands<E> session) throws E {
        ServerState server = stateOf(key);
        Admission admission =
                new Admission(server, session.sessionId(), leaderEpoch.get().orElse(NO_EPOCH), claim);
        // Registered first, so that a concurrent sweep of this node spares the session.
        server.admissions.put(admission.sessionId, admission);
        boolean isAdmitted = false;
        try {
            requireClaim(claim, session);
            // A fence that may arrive late is better than none.
            boolean isFence = claim.kind() == WriteClaim.Kind.FENCE || claim.kind() == WriteClaim.Kind.ISOLATION_FENCE;
            if (!session.mark(claim.belongsToLeader() ? Mark.WRITER : Mark.ISOLATION) && !isFence) {
                throw session.refusal("other sessions hold all its named locks quorate.writer.*; end those sessions");
            }
            var _ = sweep(key, session);
            requireClaim(claim, session);
            if (admission.epoch != leaderEpoch.get().orElse(NO_EPOCH)) {
                throw session.refusal("the leadership has just changed");
            }
            isAdmitted = true;
            return admission;
        } finally {
            if (!isAdmitted) {
                admission.abandon();
            }
        }
    }

    private static <E extends Exception> void requireClaim(WriteClaim claim, Commands<E> session) throws E {
        Optional<String> reason = claim.check().objection();
        if (reason.isPresent()) {
            throw session.refusal(reason.get());
        }
    }

    /** Returns whether the server is known to have no stale session. Sends nothing if that is known already. */
    public <E extends Exception> boolean sweep(InstanceKey key, Commands<E> session) throws E {
        OptionalLong epoch = leaderEpoch.get();
        if (epoch.isEmpty()) {
            return false;
        }
        ServerState server = stateOf(key);
        server.admissions.values().forEach(Admission::revokeIfClaimHasEnded);
        Sweep sweep = new Sweep(epoch.getAsLong(), server.abandonedCount.get());
        if (sweep.equals(server.lastSweep)) {
            return true;
        }
        Duration waited = Duration.ZERO;
        Set<Long> killed = new TreeSet<>(server.slowSessions);
        while (true) {
            Set<Long> stale = new TreeSet<>(session.listMarked(Mark.WRITER));
            // Checked after the listing, which therefore holds no session of a later leader.
            if (!leaderEpoch.get().equals(epoch)) {
                return false;
            }
            stale.removeIf(id -> server.isCurrent(id, sweep.epoch()));
            boolean isOwnSessionStale = stale.remove(session.sessionId());
            if (stale.isEmpty()) {
                server.lastSweep = isOwnSessionStale ? null : sweep;
                server.slowSessions = Set.of();
                return !isOwnSessionStale;
            }
            boolean hasKilledIdleSession = kill(key, stale, killed, session);
            if (waited.compareTo(MAX_WAIT) >= 0 || (!hasKilledIdleSession && server.slowSessions.containsAll(stale))) {
                server.slowSessions = stale;
                return false;
            }
            waited = waited.plus(session.pause(POLL_INTERVAL));
        }
    }

    /** As {@link ServerGateway#endIsolationFences}. */
    public static <E extends Exception> boolean endIsolationFences(InstanceKey key, Commands<E> session) throws E {
        Set<Long> fences = new TreeSet<>(session.listMarked(Mark.ISOLATION));
        if (!fences.isEmpty()) {
            var _ = kill(key, fences, new TreeSet<>(), session);
        }
        return fences.isEmpty();
    }

    /**
     * Returns whether one of the sessions was idle.
     *
     * @param killed the sessions whose first kill has been logged
     */
    private static <E extends Exception> boolean kill(
            InstanceKey key, Set<Long> stale, Set<Long> killed, Commands<E> session) throws E {
        Map<Long, SessionActivity> activities = session.readActivities(stale);
        for (long id : stale) {
            SessionActivity activity = activities.get(id);
            if (activity == SessionActivity.IDLE || activity == SessionActivity.INTERRUPTIBLE) {
                if (killed.add(id)) {
                    LOG.info("Killing Quorate's session {} on {}, so that a late statement takes no effect", id, key);
                }
                session.kill(id);
            }
        }
        return activities.containsValue(SessionActivity.IDLE);
    }

    private ServerState stateOf(InstanceKey key) {
        return servers.computeIfAbsent(key, _ -> new ServerState());
    }

    /** A sweep holds until the epoch ends or another session is abandoned. */
    private record Sweep(long epoch, long abandonedCount) {}

    private static final class ServerState {
        final Map<Long, Admission> admissions = new ConcurrentHashMap<>();
        final AtomicLong abandonedCount = new AtomicLong();
        volatile @Nullable Sweep lastSweep;

        /** The stale sessions that have outlasted a sweep. No further call waits for them. */
        volatile Set<Long> slowSessions = Set.of();

        boolean isCurrent(long sessionId, long epoch) {
            Admission admission = admissions.get(sessionId);
            return admission != null && admission.epoch == epoch;
        }
    }

    /** One admitted session of this node. No method blocks. */
    public static final class Admission {
        private final ServerState server;
        private final long sessionId;
        private final long epoch;
        private final WriteClaim claim;
        private volatile boolean isChanging;

        private Admission(ServerState server, long sessionId, long epoch, WriteClaim claim) {
            this.server = server;
            this.sessionId = sessionId;
            this.epoch = epoch;
            this.claim = claim;
        }

        /** Call with true before a changing statement is sent, and with false once it has ended. */
        public void setChanging(boolean isOnItsWay) {
            isChanging = isOnItsWay;
        }

        /** The session ends in order, with every request answered. */
        public void release() {
            server.admissions.remove(sessionId, this);
        }

        /** The connection is given up, but the server may keep the session. */
        public void abandon() {
            if (server.admissions.remove(sessionId, this)) {
                server.abandonedCount.incrementAndGet();
            }
        }

        private void revokeIfClaimHasEnded() {
            if (isChanging && !claim.precedence().allows()) {
                abandon();
            }
        }
    }
}
