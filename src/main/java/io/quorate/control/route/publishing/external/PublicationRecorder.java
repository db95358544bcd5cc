package io.quorate.control.route.publishing.external;

import io.quorate.adapters.kv.Publication;
import io.quorate.adapters.kv.Publisher;
import io.quorate.adapters.kv.WriteOutcome;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.RecoveryChange.RecordSteps;
import io.quorate.model.FailureSummary;
import io.quorate.model.RecoveryRecord;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the result of each publication. If a recovery caused the publication, the first success and the first failure
 * for each store are also added to that recovery's timeline.
 */
final class PublicationRecorder implements Publisher.Listener {

    private static final Logger LOG = LoggerFactory.getLogger(PublicationRecorder.class);
    private static final Duration MAX_RECOVERY_AGE = Duration.ofHours(1);
    private static final int MAX_RECORDED_EVENTS = 1_000;

    private final ReplicatedLog log;
    private final String prefix;
    private final InstantSource clock;

    /** The events already in a timeline, so that each is recorded once. */
    private final Set<String> recordedEvents =
            Collections.synchronizedSet(Collections.newSetFromMap(new LinkedHashMap<>() {
                private static final long serialVersionUID = 1L;

                @Override
                protected boolean removeEldestEntry(Map.Entry<String, Boolean> eldest) {
                    return size() > MAX_RECORDED_EVENTS;
                }
            }));

    PublicationRecorder(ReplicatedLog log, String prefix, InstantSource clock) {
        this.log = log;
        this.prefix = prefix;
        this.clock = clock;
    }

    @Override
    public void onWritten(String store, Publication publication, WriteOutcome writeOutcome, Duration duration) {
        String entry = publication.baseKey() + " = " + publication.primary();
        if (writeOutcome instanceof WriteOutcome.Superseded superseded) {
            LOG.info("{} was not published in {}: the store already holds {}", entry, store, superseded.newerStamp());
        } else if (writeOutcome instanceof WriteOutcome.Done) {
            LOG.info("published in {}: {} [{} ms]", store, entry, duration.toMillis());
            recordStep(
                    publication,
                    store + " written",
                    "published in " + store + ": " + entry + ", in " + duration.toMillis() + " ms");
        }
    }

    @Override
    public void onFailed(String store, Publication publication, String reason, boolean isFirst) {
        if (isFirst) {
            LOG.warn("failed to publish the primary in {}, retrying: {}", store, reason);
        } else {
            LOG.debug("failed to publish the primary in {}: {}", store, reason);
        }
        recordStep(publication, store + " failed", "not published in " + store + " yet: " + reason);
    }

    private void recordStep(Publication publication, String event, String message) {
        Optional<String> uid = findRecoveryUid(publication);
        if (uid.isPresent() && recordedEvents.add(uid.get() + " " + event)) {
            Instant now = clock.instant();
            log.propose(new RecordSteps(uid.get(), List.of(new RecordSteps.Step(now, message))))
                    .whenComplete((outcome, failure) -> {
                        if (failure != null) {
                            LOG.debug("failed to record a timeline step: {}", failure.getMessage());
                        }
                    });
        }
    }

    /** The UID of the last recovery that promoted the published primary; empty if there was none recently. */
    private Optional<String> findRecoveryUid(Publication publication) {
        String alias = publication.baseKey().substring(prefix.length());
        Instant cutoff = clock.instant().minus(MAX_RECOVERY_AGE);
        List<RecoveryRecord> recoveries = log.state().recoveries().recoveries();
        for (int i = recoveries.size() - 1; i >= 0; i--) {
            RecoveryRecord recovery = recoveries.get(i);
            if (belongsToCluster(recovery.failure(), alias)
                    && recovery.startedAt().isAfter(cutoff)
                    && successor(recovery).equals(Optional.of(publication.primary()))) {
                return Optional.of(recovery.uid());
            }
        }
        return Optional.empty();
    }

    private static boolean belongsToCluster(FailureSummary failure, String alias) {
        return failure.clusterAlias().equals(alias) || failure.clusterName().equals(alias);
    }

    private static Optional<String> successor(RecoveryRecord recovery) {
        return recovery.result()
                .flatMap(RecoveryRecord.Result::successor)
                .or(() -> recovery.intent().flatMap(RecoveryRecord.RecoveryIntent::successor))
                .map(Object::toString);
    }
}
