package io.quorate.control.observe.probing;

import io.quorate.adapters.mysql.BinaryLogs;
import io.quorate.adapters.mysql.ChannelSettings;
import io.quorate.adapters.mysql.Clients;
import io.quorate.adapters.mysql.Cloning;
import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.Rewinding;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerLifecycle;
import io.quorate.adapters.mysql.TransactionHistory;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.BinaryLog;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.GtidState;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import io.quorate.model.ReplicationLag;
import io.quorate.model.ScheduledEvents;
import io.quorate.model.SemiSync;
import io.quorate.model.ServerImpairments;
import io.quorate.model.ServerLocation;
import io.quorate.model.ServerSettings;
import io.quorate.model.ServerVersion;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;

/** A fake gateway that counts its calls. The test controls whether they succeed or fail. */
final class ScriptedGateway implements ServerGateway {

    private final InstanceKey key;
    private volatile Optional<ProbeFailure> failure = Optional.empty();
    final AtomicInteger probeCount = new AtomicInteger();
    final AtomicInteger pingCount = new AtomicInteger();
    final AtomicInteger closeCount = new AtomicInteger();
    volatile Optional<Duration> replyWait = Optional.empty();
    volatile Runnable disconnectListener = () -> {};

    ScriptedGateway(InstanceKey key) {
        this.key = key;
    }

    void fail(ProbeFailure.Kind kind) {
        failure = Optional.of(new ProbeFailure(kind, key + " does not answer", false));
    }

    void recover() {
        failure = Optional.empty();
    }

    @Override
    public Optional<Duration> replyWaitTime() {
        return replyWait;
    }

    @Override
    public void onDisconnect(Runnable listener) {
        disconnectListener = listener;
    }

    private void throwIfFailing() throws ServerException {
        if (failure.isPresent()) {
            throw new ServerException(failure.get(), 0, new IllegalStateException("scripted"));
        }
    }

    @Override
    public boolean endIsolationFences() {
        return true;
    }

    @Override
    public boolean wasReadOnlySetByAnotherAccount() {
        return false;
    }

    @Override
    public InstanceKey key() {
        return key;
    }

    @Override
    public void ping(Duration timeout) throws ServerException {
        pingCount.incrementAndGet();
        throwIfFailing();
    }

    @Override
    public Instance probe() throws ServerException {
        probeCount.incrementAndGet();
        throwIfFailing();
        return new Instance(
                key,
                "",
                1,
                "",
                ServerVersion.parse("8.0.31", ""),
                Duration.ofSeconds(1),
                false,
                false,
                BinaryLog.DISABLED,
                GtidState.NONE,
                List.of(),
                ReplicationLag.UNKNOWN,
                SemiSync.NONE,
                Optional.empty(),
                new TreeSet<>(),
                ServerLocation.UNKNOWN,
                Optional.empty(),
                "",
                "",
                false,
                false,
                ServerImpairments.NONE,
                ScheduledEvents.NONE,
                ServerSettings.NONE);
    }

    @Override
    public ReplicationStatus readStatus() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<BinlogCoordinates> readBinlogEnd() {
        throw new UnsupportedOperationException();
    }

    @Override
    public long netTimeout() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<Duration> ioErrorAge(String channel) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean awaitRelayLogsApplied(String channel, Duration timeout) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean awaitExecuted(GtidSet set, Duration timeout) {
        throw new UnsupportedOperationException();
    }

    @Override
    public BinaryLogs binaryLogs() {
        throw new UnsupportedOperationException();
    }

    @Override
    public TransactionHistory history() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Clients clients() {
        throw new UnsupportedOperationException();
    }

    @Override
    public ServerLifecycle lifecycle() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Rewinding rewinding() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Cloning cloning() {
        throw new UnsupportedOperationException();
    }

    @Override
    public ChannelSettings channelSettings() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void close() {
        closeCount.incrementAndGet();
    }
}
