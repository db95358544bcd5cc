package io.quorate.sim.server;

import io.quorate.model.BinlogStart;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import io.quorate.mysql.sql.ServerException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A gateway's connection. Carries one call at a time over the simulated network, and enforces the call's timeout. */
final class Connection {

    private static final int LOGIN_ROUND_TRIPS = 3;
    private static final int CLOSED = -1;

    /** The work of one call, which consists of {@link #query} and {@link #execute} steps. */
    interface Body<T> {
        T run() throws ServerException;
    }

    interface Query<T> {
        T on(SimServer server) throws ServerException;
    }

    interface Change {
        void on(SimServer server) throws ServerException;
    }

    /** A statement that may have to wait on the server. It must end the execution. */
    interface SlowChange {
        void begin(SimServer server, Execution execution);
    }

    final SimGateways gateways;
    final InstanceKey key;
    final Duration callTimeout;
    private final Duration connectTimeout;
    private final SimNetwork network;
    private final Agenda agenda;
    private final @Nullable SimServer server;

    /** The incarnation of the server that accepted this connection. */
    private int session = CLOSED;

    private Optional<BinlogStart> binlogStart = Optional.empty();
    private @Nullable Runnable onDisconnect;
    private boolean isBusy;
    private boolean isPolling;
    private CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
    private long deadline;
    private long waitingSince;
    /** Reused, because a node pings a dead server ten times a second. */
    private @Nullable ServerException lastFailure;

    Connection(SimGateways gateways, InstanceKey key, Duration callTimeout, Duration connectTimeout) {
        this.gateways = gateways;
        this.key = key;
        this.callTimeout = callTimeout;
        this.connectTimeout = connectTimeout;
        this.network = gateways.network;
        this.agenda = network.agenda;
        this.server = network.find(key).orElse(null);
    }

    // Whole calls.

    <T> T call(Duration timeout, Body<T> body) throws ServerException {
        agenda.advance();
        long end = agenda.now() + timeout.toNanos();
        if (!agenda.await(gateways.tasks, end, () -> !isBusy)) {
            throw SimServer.exception(
                    ProbeFailure.Kind.SERVER_ERROR,
                    0,
                    "Another call to " + key + " was under way for " + timeout.toMillis() + " ms");
        }
        isBusy = true;
        deadline = end;
        cancelled = new CompletableFuture<>();
        gateways.inUse.add(this);
        try {
            return body.run();
        } finally {
            isBusy = false;
            agenda.wakeWaiters();
        }
    }

    <T> T read(Query<T> query) throws ServerException {
        return call(callTimeout, () -> query(query));
    }

    void change(Statement.Kind kind, String text, Change change) throws ServerException {
        run(() -> execute(kind, text, change));
    }

    void changeChannel(Statement.Kind kind, String text, Change change) throws ServerException {
        run(() -> executeOnChannel(kind, text, change));
    }

    void run(Execution.Effect steps) throws ServerException {
        call(callTimeout, () -> {
            steps.apply();
            return true;
        });
    }

    /** Answers without blocking, as if nothing changed during the call. */
    <T> Reply<T> readNow(Duration timeout, Function<SimServer, T> query) {
        agenda.advance();
        if (server == null) {
            return new Reply<>(null, unknownHost(), Duration.ZERO);
        }
        if (!answers(server)) {
            Duration took = (session == CLOSED && connectTimeout.compareTo(timeout) < 0) ? connectTimeout : timeout;
            return new Reply<>(null, timedOut(), took);
        }
        Duration took = Duration.ofNanos(roundTrip(server));
        if (!server.isUp()) {
            return new Reply<>(null, refused(), took);
        }
        open(server);
        return new Reply<>(query.apply(server), null, took);
    }

    // The steps of a call.

    <T> T query(Query<T> query) throws ServerException {
        return query.on(reach());
    }

    void execute(Statement.Kind kind, String text, Change change) throws ServerException {
        executeSlowly(kind, text, (target, execution) -> execution.complete(() -> change.on(target)));
    }

    /** A replication statement, which queues behind an unfinished {@code STOP REPLICA}. */
    void executeOnChannel(Statement.Kind kind, String text, Change change) throws ServerException {
        executeSlowly(
                kind,
                text,
                (target, execution) -> target.channel.whenIdle(() -> execution.complete(() -> change.on(target))));
    }

    void executeSlowly(Statement.Kind kind, String text, SlowChange change) throws ServerException {
        long sentAt = now();
        int sentOn = session;
        SimServer target;
        try {
            target = reach();
        } catch (ServerException e) {
            if (server != null
                    && server.isHung()
                    && server.incarnation() == sentOn
                    && !network.isCut(gateways.node, server.name())) {
                // The request is in the socket buffer, where closing the connection does not remove it.
                SimServer hung = server;
                hung.run(() -> {
                    network.executesLate(new Statement(gateways.node, hung, kind, text, sentAt));
                    change.begin(hung, new Execution());
                });
            }
            throw e;
        }
        Fate fate = network.fateOf(new Statement(gateways.node, target, kind, text, sentAt));
        if (fate == Fate.FAIL) {
            throw target.error(1105, "injected failure of " + text);
        }
        Execution execution = new Execution();
        // The listener may have killed the server or made it hang.
        if (fate != Fate.LOSE_REQUEST && target.incarnation() == session) {
            agenda.change(() -> target.run(() -> change.begin(target, execution)));
        }
        if (fate != Fate.EXECUTE) {
            awaitOrFail(deadline, () -> false);
        }
        awaitReply(target, execution::isDone);
        execution.throwIfFailed();
    }

    /** Waits on the server until the condition holds or the timeout expires, as a polling loop would. */
    boolean await(Duration limit, Predicate<SimServer> condition) throws ServerException {
        SimServer target = reach();
        long end = now() + limit.toNanos();
        int expected = session;
        // The real gateway polls, so it has a recent reply for as long as the server answers.
        isPolling = true;
        try {
            agenda.await(
                    gateways.tasks,
                    Math.min(end, deadline),
                    () -> cancelled.isDone() || target.incarnation() != expected || condition.test(target));
        } finally {
            isPolling = false;
        }
        waitingSince = answers(target) ? now() : waitingSince;
        if (now() >= deadline) {
            throw timedOut();
        }
        awaitReply(target, () -> true);
        return condition.test(target);
    }

    /** Spends one round trip, and a login if necessary. Returns when the server has the request. */
    private SimServer reach() throws ServerException {
        if (server == null) {
            throw unknownHost();
        }
        SimServer target = server;
        waitingSince = now();
        // Like the real gateway, this does not charge latency to the call's timeout.
        long latency = roundTrip(target);
        deadline += latency;
        long limit =
                session == CLOSED ? Math.min(deadline, waitingSince + latency + connectTimeout.toNanos()) : deadline;
        gateways.tasks.waitFor(cancelled, Duration.ofNanos(latency));
        awaitOrFail(limit, () -> answers(target));
        if (!target.isUp()) {
            throw refused();
        }
        open(target);
        return target;
    }

    private void awaitReply(SimServer target, BooleanSupplier isReady) throws ServerException {
        int expected = session;
        awaitOrFail(deadline, () -> answers(target) && (target.incarnation() != expected || isReady.getAsBoolean()));
        if (target.incarnation() != expected) {
            throw refused();
        }
    }

    private void awaitOrFail(long limit, BooleanSupplier condition) throws ServerException {
        boolean isMet = agenda.await(gateways.tasks, limit, () -> cancelled.isDone() || condition.getAsBoolean());
        if (cancelled.isDone()) {
            throw failure(ProbeFailure.Kind.TIMEOUT, " had not answered when the call was cancelled");
        }
        if (!isMet) {
            throw timedOut();
        }
    }

    /** Whether the server replies, or its host resets the connection. */
    private boolean answers(SimServer target) {
        return target.hasPower() && !target.isHung() && !network.isCut(gateways.node, target.name());
    }

    private long roundTrip(SimServer target) {
        boolean logsIn = session != target.incarnation() && target.isRunning();
        return 2
                * network.latency(31 * gateways.node.hashCode() + target.serverId)
                * (logsIn ? 1 + LOGIN_ROUND_TRIPS : 1);
    }

    private void open(SimServer target) {
        if (session != target.incarnation()) {
            session = target.incarnation();
            binlogStart = Optional.empty();
            gateways.inUse.add(this);
        }
    }

    boolean isOpen() {
        return session != CLOSED;
    }

    /** A probe reads this once on each connection, and forgets it while the server is a read-only replica. */
    Optional<BinlogStart> binlogStart(SimServer target) {
        if (binlogStart.isEmpty() || target.view.binlogStart().isEmpty()) {
            binlogStart = target.view.binlogStart();
        }
        return binlogStart;
    }

    long now() {
        agenda.advance();
        return agenda.now();
    }

    Optional<Duration> replyWaitTime() {
        if (isPolling && server != null && answers(server)) {
            waitingSince = now();
        }
        return isBusy ? Optional.of(Duration.ofNanos(now() - waitingSince)) : Optional.empty();
    }

    void onDisconnect(Runnable listener) {
        if (server != null && session == server.incarnation()) {
            onDisconnect = listener;
            server.watchers.add(this);
        }
    }

    void closedByServer() {
        Runnable listener = onDisconnect;
        onDisconnect = null;
        if (listener != null && !network.isCut(gateways.node, key.host())) {
            listener.run();
        }
    }

    void close() {
        drop();
        gateways.inUse.remove(this);
        if (isBusy) {
            cancelled.complete(true);
            agenda.advance();
            agenda.wakeWaiters();
        }
    }

    private void drop() {
        session = CLOSED;
        onDisconnect = null;
        if (server != null) {
            server.watchers.remove(this);
        }
    }

    private ServerException timedOut() {
        return failure(ProbeFailure.Kind.TIMEOUT, " is unreachable: Read timed out");
    }

    private ServerException refused() {
        return failure(ProbeFailure.Kind.REFUSED, " refused or broke the connection: Connection refused");
    }

    private ServerException unknownHost() {
        return failure(ProbeFailure.Kind.UNKNOWN_HOST, " cannot be resolved to an address");
    }

    private ServerException failure(ProbeFailure.Kind kind, String what) {
        drop();
        if (lastFailure == null || !lastFailure.failure().message().endsWith(what)) {
            lastFailure = SimServer.exception(kind, 0, key + what);
        }
        return lastFailure;
    }

    UnmodelledCall unmodelled(String call) {
        return network.unmodelled(call + " on " + key);
    }

    void requireDefault(String channel) {
        if (!channel.isEmpty()) {
            throw unmodelled("the named channel " + channel);
        }
    }
}
