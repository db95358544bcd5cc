package io.quorate.consensus.audit;

import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.AuditChange;
import io.quorate.consensus.statemachine.AuditChange.Entry;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers audit records to the replicated log and the local sinks. Only one proposal is in flight at a time.
 * Records that arrive meanwhile go into the next proposal as a batch, so auditing does not double the number of log
 * entries. A record is lost if the replicated log rejects it or the queue is full; a warning reports how many were
 * lost. Thread-safe.
 */
public final class AuditTrail implements Audit {

    private static final Logger LOG = LoggerFactory.getLogger(AuditTrail.class);
    private static final int MAX_BATCH_SIZE = 200;

    /** This many proposals a second are never delayed. */
    private static final int IMMEDIATE_PROPOSALS_PER_SECOND = 10;

    /** Under a steady stream of requests, a pause between proposals saves one commit for each request. */
    public static final Duration BATCH_DELAY = Duration.ofMillis(25);

    private final ReplicatedLog log;
    private final InstantSource clock;
    private final Function<InstanceKey, String> clusterName;
    private final Executor ioExecutor;
    private final List<AuditSink> sinks;
    private final AuditQueue logQueue = new AuditQueue();
    private final AuditQueue sinkQueue = new AuditQueue();
    private final boolean isReplicated;
    private final Executor delayedExecutor;

    // Accessed only by the caller that drains logQueue.
    private long currentSecond;
    private int proposalsInSecond;

    /**
     * Creates an audit trail with the configured sinks.
     *
     * @param clusterName returns a server's cluster name, or an empty string if unknown
     * @param ioExecutor runs the blocking writes to the file and to syslog
     * @param delayedExecutor runs a task after {@link #BATCH_DELAY}
     */
    public static AuditTrail of(
            AuditSettings settings,
            ReplicatedLog log,
            Function<InstanceKey, String> clusterName,
            InstantSource clock,
            Executor ioExecutor,
            Executor delayedExecutor) {
        List<AuditSink> sinks = new ArrayList<>();
        settings.file().ifPresent(file -> sinks.add(new AuditFile(file)));
        if (settings.toSyslog()) {
            sinks.add(new SystemLog(SystemLog.LOGGER_COMMAND));
        }
        return new AuditTrail(settings.isReplicated(), sinks, log, clusterName, clock, ioExecutor, delayedExecutor);
    }

    AuditTrail(
            boolean isReplicated,
            List<AuditSink> sinks,
            ReplicatedLog log,
            Function<InstanceKey, String> clusterName,
            InstantSource clock,
            Executor ioExecutor,
            Executor delayedExecutor) {
        this.delayedExecutor = delayedExecutor;
        this.isReplicated = isReplicated;
        this.sinks = List.copyOf(sinks);
        this.log = log;
        this.clusterName = clusterName;
        this.clock = clock;
        this.ioExecutor = ioExecutor;
    }

    @Override
    public void record(String type, Optional<InstanceKey> key, String requester, String message) {
        record(type, key, requester, message, Map.of());
    }

    @Override
    public void record(
            String type, Optional<InstanceKey> key, String requester, String message, Map<String, String> arguments) {
        Entry entry = new Entry(clock.instant(), type, key, requester, message, arguments);
        if (isReplicated && logQueue.add(entry)) {
            proposeNextBatch();
        }
        if (!sinks.isEmpty() && sinkQueue.add(entry)) {
            ioExecutor.execute(this::write);
        }
    }

    private void proposeNextBatch() {
        List<Entry> batch = logQueue.take(MAX_BATCH_SIZE);
        if (batch.isEmpty()) {
            return;
        }
        long second = clock.instant().getEpochSecond();
        proposalsInSecond = second == currentSecond ? proposalsInSecond + 1 : 1;
        currentSecond = second;
        boolean shouldPause = proposalsInSecond >= IMMEDIATE_PROPOSALS_PER_SECOND && batch.size() < MAX_BATCH_SIZE;
        log.propose(new AuditChange.RecordAudits(batch)).whenComplete((outcome, failure) -> {
            if (failure != null) {
                LOG.warn("{} audit records were not stored: {}", batch.size(), messageOf(failure));
            }
            if (shouldPause) {
                delayedExecutor.execute(this::proposeNextBatch);
            } else {
                proposeNextBatch();
            }
        });
    }

    private void write() {
        for (List<Entry> batch = sinkQueue.take(MAX_BATCH_SIZE);
                !batch.isEmpty();
                batch = sinkQueue.take(MAX_BATCH_SIZE)) {
            for (AuditSink sink : sinks) {
                write(batch, sink);
            }
        }
    }

    private void write(List<Entry> batch, AuditSink sink) {
        try {
            for (Entry entry : batch) {
                sink.write(entry, entry.key().map(clusterName).orElse(""));
            }
        } catch (Exception e) {
            LOG.warn("Audit records could not be written to {}: {}", sink.name(), messageOf(e));
        }
    }

    private static String messageOf(Throwable failure) {
        return Optional.ofNullable(failure.getMessage()).orElseGet(failure::toString);
    }
}
