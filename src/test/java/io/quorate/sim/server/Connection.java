package io.quorate.sim.server;

import io.quorate.adapters.mysql.SessionActivity;
import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.adapters.mysql.WriterSessions;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.BinlogStart;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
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
    interface CallBody<T> {
        T run() throws ServerException;
    }

    interface Query<T> {
        T runOn(SimServer server) throws ServerException;
    }

    interface Change {
        void runOn(SimServer server) throws ServerException;
    }

    /** A statement that may have to wait on the server. It must eventually complete or fail {@code execution}. */
    interface BlockingChange {
        void begin(SimServer server, StatementExecution execution);
    }

    final SimGateways gateways;
    final InstanceKey key;
    final Duration callTimeout;
    private final Duration connectTimeout;
    private final SimNetwork network;
    private final ModelEventQueue eventQueue;
    private @Nullable SimServer lastServer;

    /** Identifies the server process that accepted this connection. The number changes when the server restarts. */
    private int sessionServerIncarnation = CLOSED;

    private Optional<BinlogStart> binlogStart = Optional.empty();
    private @Nullable Runnable onDisconnect;
    WriteClaim claim = WriteClaim.withoutLeader("test");
    private @Nullable ServerSession session;
    private WriterSessions.@Nullable Admission admission;
    private boolean needsSweep;

    /** The process that was last probed, or else first reached. */
    private int knownIncarnation = CLOSED;

    private boolean hasSentChange;
    private boolean isBusy;
    private boolean isPolling;
    private CompletableFuture<Boolean> cancellation = new CompletableFuture<>();
    private long deadline;
    private long waitingSince;
    /** The exception is reused to save allocations, because a node pings a dead server ten times a second. */
    private @Nullable ServerException lastFailure;

    Connection(SimGateways gateways, InstanceKey key, Duration callTimeout, Duration connectTimeout) {
        this.gateways = gateways;
        this.key = key;
        this.callTimeout = callTimeout;
        this.connectTimeout = connectTimeout;
        this.network = gateways.network;
        this.eventQueue = network.eventQueue;
    }

    /** The server that has the address now; null if there is none. */
    private @Nullable SimServer server() {
        if (lastServer == null || lastServer.isRetired()) {
            lastServer = network.find(key).orElse(null);
        }
        return lastServer;
    }

    /** A read that takes no time and no random number, so that the seeds which tests name keep their meaning. */
    <T> Optional<T> peek(Function<SimServer, T> query) {
        return Optional.ofNullable(server()).map(query);
    }

    // Methods that each perform one complete gateway call.

    <T> T call(Duration timeout, CallBody<T> body) throws ServerException {
        eventQueue.advance();
        long deadlineNanos = eventQueue.now() + timeout.toNanos();
        if (!eventQueue.await(gateways.tasks, deadlineNanos, () -> !isBusy)) {
            throw SimServer.exception(
                    ProbeFailure.Kind.SERVER_ERROR,
                    0,
                    "Another call to " + key + " was still running after " + timeout.toMillis() + " ms");
        }
        isBusy = true;
        needsSweep = true;
        hasSentChange = false;
        var _ = gateways.currentEpoch();
        deadline = deadlineNanos;
        cancellation = new CompletableFuture<>();
        gateways.openConnections.add(this);
        try {
            return body.run();
        } finally {
            isBusy = false;
            eventQueue.wakeWaiters();
        }
    }

    void ping(Duration timeout) throws ServerException {
        call(timeout, this::roundTrip);
    }

    boolean isSettled() throws ServerException {
        return read(server -> sweep(/* mayBlock= */ true));
    }

    boolean endIsolationFences() throws ServerException {
        return read(_ -> WriterSessions.endIsolationFences(
                key, new SimSessionCommands(this, Objects.requireNonNull(session), /* mayBlock= */ true)));
    }

    boolean sweep(boolean mayBlock) throws ServerException {
        return gateways.sessions.sweep(key, new SimSessionCommands(this, Objects.requireNonNull(session), mayBlock));
    }

    OptionalLong sessionId() {
        return session == null ? OptionalLong.empty() : OptionalLong.of(session.id);
    }

    <T> T read(Query<T> query) throws ServerException {
        OptionalLong epoch = gateways.currentEpoch();
        long startedAt = now();
        return call(
                callTimeout,
                () -> query(server -> {
                    recordRead(server, epoch, startedAt);
                    return query.runOn(server);
                }));
    }

    void recordRead(SimServer server, OptionalLong epoch, long startedAt) {
        if (epoch.isPresent() && epoch.equals(gateways.currentEpoch())) {
            server.leaderReads.add(epoch.getAsLong(), startedAt);
        }
    }

    void change(Statement.Kind kind, String text, Change change) throws ServerException {
        run(() -> execute(kind, text, change));
    }

    void changeChannel(Statement.Kind kind, String text, Change change) throws ServerException {
        run(() -> executeOnChannel(kind, text, change));
    }

    void run(StatementExecution.Effect steps) throws ServerException {
        call(callTimeout, () -> {
            steps.apply();
            return true;
        });
    }

    /** Returns the reply without blocking, as if the server's state did not change during the call. */
    <T> Reply<T> readNow(Duration timeout, Function<SimServer, T> query) {
        eventQueue.advance();
        SimServer server = server();
        if (server == null) {
            return new Reply<>(null, unknownHostException(), Duration.ZERO);
        }
        if (!isResponding(server)) {
            Duration elapsed = (sessionServerIncarnation == CLOSED && connectTimeout.compareTo(timeout) < 0)
                    ? connectTimeout
                    : timeout;
            return new Reply<>(null, timeoutException(), elapsed);
        }
        Duration elapsed = Duration.ofNanos(roundTripNanos(server));
        if (!server.isUp() || server.isRejectingNodes) {
            return new Reply<>(null, connectionRefusedException(), elapsed);
        }
        open(server);
        return new Reply<>(query.apply(server), null, elapsed);
    }

    // Methods that each perform one step inside a call.

    <T> T query(Query<T> query) throws ServerException {
        return query.runOn(sendRequest());
    }

    void execute(Statement.Kind kind, String text, Change change) throws ServerException {
        executeBlocking(kind, text, (target, execution) -> execution.complete(() -> change.runOn(target)));
    }

    /** A replication statement, which queues behind an unfinished {@code STOP REPLICA}. */
    void executeOnChannel(Statement.Kind kind, String text, Change change) throws ServerException {
        executeBlocking(
                kind,
                text,
                (target, execution) ->
                        target.channel.runWhenIdle(() -> execution.complete(() -> change.runOn(target))));
    }

    void executeBlocking(Statement.Kind kind, String text, BlockingChange change) throws ServerException {
        admit();
        if (kind == Statement.Kind.MAKE_WRITABLE && knownIncarnation != sessionServerIncarnation) {
            throw SimServer.exception(ProbeFailure.Kind.SERVER_ERROR, 0, key + " has restarted since it was checked");
        }
        SentStatement request = new SentStatement(this, Objects.requireNonNull(session), kind, text, change);
        Optional<WriterSessions.Admission> admitted = Optional.ofNullable(admission);
        admitted.ifPresent(open -> open.setChanging(true));
        hasSentChange = true;
        try {
            send(request);
        } catch (ServerException e) {
            throw e.failure().kind() == ProbeFailure.Kind.REFUSED ? e.withUnconfirmedChange() : e;
        } finally {
            admitted.ifPresent(open -> open.setChanging(false));
            request.abandonedAt = eventQueue.now();
        }
    }

    /** Connects, sweeps and marks, as far as that is still needed. */
    void admit() throws ServerException {
        if (session == null || (hasEnded(session) && isResponding(session.server))) {
            roundTrip();
        }
        sweepOnce();
        if (admission == null && claim.needsAdmission()) {
            try {
                admission = gateways.sessions.admit(
                        key,
                        claim,
                        new SimSessionCommands(this, Objects.requireNonNull(session), /* mayBlock= */ true));
            } catch (ServerException e) {
                dropSession();
                throw e;
            }
        }
    }

    private void sweepOnce() throws ServerException {
        if (needsSweep) {
            needsSweep = false;
            sweep(/* mayBlock= */ true);
        }
    }

    private static boolean hasEnded(ServerSession open) {
        return open.isKilled || open.activity() == SessionActivity.GONE;
    }

    /** One round trip that fails if the session has ended. */
    SimServer sendOn(ServerSession expected) throws ServerException {
        SimServer target = roundTrip();
        if (session != expected) {
            throw connectionRefusedException();
        }
        return target;
    }

    private SimServer sendRequest() throws ServerException {
        SimServer target = roundTrip();
        sweepOnce();
        return target;
    }

    private void send(SentStatement request) throws ServerException {
        int incarnationAtSend = sessionServerIncarnation;
        SimServer target;
        try {
            target = sendOn(request.sender);
        } catch (ServerException e) {
            SimServer server = server();
            if (server != null
                    && server.isHung()
                    && server.incarnation() == incarnationAtSend
                    && !network.isCut(gateways.node, server.name())) {
                // The request stays in the socket buffer of the hung server, even if the connection is closed.
                server.runOrDefer(() -> request.beginLate(server));
            }
            throw e;
        }
        StatementOutcome outcome = network.outcomeOf(request.statement(target));
        request.sender.hasHeldRequest = outcome != StatementOutcome.EXECUTE && outcome != StatementOutcome.FAIL;
        if (outcome == StatementOutcome.FAIL) {
            throw target.error(1105, "injected failure of " + request.text);
        }
        // The StatementListener may have killed the server or made it hang.
        if (outcome != StatementOutcome.LOSE_REQUEST && target.incarnation() == sessionServerIncarnation) {
            eventQueue.applyChange(
                    outcome == StatementOutcome.DELAY
                            ? () -> target.schedule(network.nextStatementDelayNanos(), () -> request.beginLate(target))
                            : () -> target.runOrDefer(() -> request.begin(target)));
        }
        if (outcome == StatementOutcome.LOSE_REQUEST || outcome == StatementOutcome.LOSE_REPLY) {
            awaitOrFail(deadline, () -> false);
        }
        awaitReply(target, request.execution::isDone);
        request.execution.throwIfFailed();
    }

    /** Waits on the server until the condition holds or the timeout expires, as a polling loop would. */
    boolean await(Duration timeout, Predicate<SimServer> condition) throws ServerException {
        SimServer target = sendRequest();
        long deadlineNanos = now() + timeout.toNanos();
        int expectedIncarnation = sessionServerIncarnation;
        // The real gateway polls, so it has a recent reply for as long as the server answers.
        isPolling = true;
        try {
            eventQueue.await(
                    gateways.tasks,
                    Math.min(deadlineNanos, deadline),
                    () -> cancellation.isDone()
                            || target.incarnation() != expectedIncarnation
                            || condition.test(target));
        } finally {
            isPolling = false;
        }
        waitingSince = isResponding(target) ? now() : waitingSince;
        if (now() >= deadline) {
            throw timeoutException();
        }
        awaitReply(target, () -> true);
        return condition.test(target);
    }

    /** Waits for one round trip, plus a login if necessary. Returns when the server has the request. */
    private SimServer roundTrip() throws ServerException {
        SimServer target = server();
        if (target == null) {
            throw unknownHostException();
        }
        waitingSince = now();
        // As in the real gateway, network latency does not count towards the call's timeout.
        long latency = roundTripNanos(target);
        deadline += latency;
        long responseDeadlineNanos = sessionServerIncarnation == CLOSED
                ? Math.min(deadline, waitingSince + latency + connectTimeout.toNanos())
                : deadline;
        gateways.tasks.waitFor(cancellation, Duration.ofNanos(latency));
        awaitOrFail(responseDeadlineNanos, () -> isResponding(target));
        if (!target.isUp() || target.isRejectingNodes || (hasSentChange && (session == null || hasEnded(session)))) {
            throw connectionRefusedException();
        }
        open(target);
        return target;
    }

    /** Keeps the session busy with a query. */
    void hangUntil(SimServer server, long endNanos) throws ServerException {
        if (now() < endNanos) {
            StatementExecution query = new StatementExecution();
            Objects.requireNonNull(session).begin(null, query);
            eventQueue.applyChange(() -> server.schedule(endNanos - eventQueue.now(), query::succeed));
            awaitReply(server, query::isDone);
        }
    }

    private void awaitReply(SimServer target, BooleanSupplier isReady) throws ServerException {
        int expectedIncarnation = sessionServerIncarnation;
        awaitOrFail(
                deadline,
                () -> isResponding(target)
                        && (target.incarnation() != expectedIncarnation || isKilled() || isReady.getAsBoolean()));
        if (target.incarnation() != expectedIncarnation || isKilled()) {
            throw connectionRefusedException();
        }
    }

    private boolean isKilled() {
        return session != null && session.isKilled;
    }

    private void awaitOrFail(long deadlineNanos, BooleanSupplier condition) throws ServerException {
        boolean isMet = eventQueue.await(
                gateways.tasks, deadlineNanos, () -> cancellation.isDone() || condition.getAsBoolean());
        if (cancellation.isDone()) {
            throw dropSessionAndGetException(
                    ProbeFailure.Kind.TIMEOUT, " had not answered when the call was cancelled");
        }
        if (!isMet) {
            throw timeoutException();
        }
    }

    /** Whether the server replies, or its host resets the connection. */
    private boolean isResponding(SimServer target) {
        return target.hasPower() && !target.isHung() && !network.isCut(gateways.node, target.name());
    }

    private long roundTripNanos(SimServer target) {
        boolean needsLogin = sessionServerIncarnation != target.incarnation() && target.isRunning();
        return 2
                * network.latency(31 * gateways.node.hashCode() + target.serverId)
                * (needsLogin ? 1 + LOGIN_ROUND_TRIPS : 1);
    }

    private void open(SimServer target) {
        if (sessionServerIncarnation != target.incarnation() || isKilled()) {
            endSession();
            session = new ServerSession(target);
            if (knownIncarnation == CLOSED) {
                knownIncarnation = target.incarnation();
            }
            sessionServerIncarnation = target.incarnation();
            binlogStart = Optional.empty();
            gateways.openConnections.add(this);
        }
    }

    void acceptProcess() {
        knownIncarnation = sessionServerIncarnation;
    }

    boolean isOpen() {
        return sessionServerIncarnation != CLOSED;
    }

    /**
     * The start of the server's current binary log file, as a probe reports it: read once and then cached for this
     * connection. The cached value is cleared while the server is a read-only replica.
     */
    Optional<BinlogStart> binlogStart(SimServer target) {
        if (binlogStart.isEmpty() || target.view.binlogStart().isEmpty()) {
            binlogStart = target.view.binlogStart();
        }
        return binlogStart;
    }

    long now() {
        eventQueue.advance();
        return eventQueue.now();
    }

    Optional<Duration> replyWaitTime() {
        SimServer server = server();
        if (isPolling && server != null && isResponding(server)) {
            waitingSince = now();
        }
        return isBusy ? Optional.of(Duration.ofNanos(now() - waitingSince)) : Optional.empty();
    }

    void onDisconnect(Runnable listener) {
        SimServer server = server();
        if (server != null && sessionServerIncarnation == server.incarnation()) {
            onDisconnect = listener;
            server.disconnectWatchers.add(this);
        }
    }

    void onClosedByServer() {
        Runnable listener = onDisconnect;
        onDisconnect = null;
        if (listener != null && !network.isCut(gateways.node, key.host())) {
            listener.run();
        }
    }

    void close() {
        if (!isBusy && admission != null) {
            admission.release();
        }
        dropSession();
        gateways.openConnections.remove(this);
        if (isBusy) {
            cancellation.complete(true);
            eventQueue.advance();
            eventQueue.wakeWaiters();
        }
    }

    private void endSession() {
        if (admission != null) {
            admission.abandon();
            admission = null;
        }
        if (session != null) {
            session.isClosedByClient = true;
            session = null;
        }
    }

    private void dropSession() {
        endSession();
        sessionServerIncarnation = CLOSED;
        onDisconnect = null;
        if (lastServer != null) {
            lastServer.disconnectWatchers.remove(this);
        }
    }

    private ServerException timeoutException() {
        return dropSessionAndGetException(ProbeFailure.Kind.TIMEOUT, " is unreachable: Read timed out");
    }

    private ServerException connectionRefusedException() {
        return dropSessionAndGetException(
                ProbeFailure.Kind.REFUSED, " refused or broke the connection: Connection refused");
    }

    private ServerException unknownHostException() {
        return dropSessionAndGetException(ProbeFailure.Kind.UNKNOWN_HOST, " cannot be resolved to an address");
    }

    private ServerException dropSessionAndGetException(ProbeFailure.Kind kind, String messageSuffix) {
        dropSession();
        if (lastFailure == null || !lastFailure.failure().message().endsWith(messageSuffix)) {
            lastFailure = SimServer.exception(kind, 0, key + messageSuffix);
        }
        return lastFailure;
    }

    UnmodelledCall unmodelledCall(String call) {
        return network.unmodelled(call + " on " + key);
    }

    void requireDefaultChannel(String channel) {
        if (!channel.isEmpty()) {
            throw unmodelledCall("the named channel " + channel);
        }
    }
}
