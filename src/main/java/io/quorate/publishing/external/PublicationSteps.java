package io.quorate.publishing.external;

import io.quorate.kv.Publication;
import io.quorate.kv.Publisher;
import io.quorate.kv.Written;
import io.quorate.log.ReplicatedLog;
import io.quorate.model.FailureSummary;
import io.quorate.model.RecoveryRecord;
import io.quorate.statemachine.RecoveryChange.RecordSteps;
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
 * Tells the log file what became of publications, and the timeline of the recovery that a publication comes from: once for
 * each store when it is there, and once when it fails at first.
 */
final class PublicationSteps implements Publisher.Listener {

    private static final Logger LOG = LoggerFactory.getLogger(PublicationSteps.class);
    private static final Duration RECENT = Duration.ofHours(1);
    private static final int REMEMBERED = 1_000;

    private final ReplicatedLog log;
    private final String prefix;
    private final InstantSource clock;

    /** What was told, so that it is told once. */
    private final Set<String> told = Collections.synchronizedSet(Collections.newSetFromMap(new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Boolean> eldest) {
            return size() > REMEMBERED;
        }
    }));

    PublicationSteps(ReplicatedLog log, String prefix, InstantSource clock) {
        this.log = log;
        this.prefix = prefix;
        this.clock = clock;
    }

    @Override
    public void onWritten(String store, Publication publication, Written written, Duration took) {
        String what = publication.base() + " = " + publication.head();
        if (written instanceof Written.Superseded superseded) {
            LOG.info("{} was not published in {}: {} is there already", what, store, superseded.by());
        } else if (written instanceof Written.Done) {
            LOG.info("published in {}: {} [{} ms]", store, what, took.toMillis());
            tell(
                    publication,
                    store + " written",
                    "published in " + store + ": " + what + ", in " + took.toMillis() + " ms");
        }
    }

    @Override
    public void onFailed(String store, Publication publication, String reason, boolean isFirst) {
        if (isFirst) {
            LOG.warn("not published in {}, retrying: {}", store, reason);
        } else {
            LOG.debug("not published in {}: {}", store, reason);
        }
        tell(publication, store + " failed", "not published in " + store + " yet: " + reason);
    }

    private void tell(Publication publication, String what, String message) {
        Optional<String> uid = recovery(publication);
        if (uid.isPresent() && told.add(uid.get() + " " + what)) {
            Instant now = clock.instant();
            log.propose(new RecordSteps(uid.get(), List.of(new RecordSteps.Step(now, message))))
                    .whenComplete((outcome, failure) -> {
                        if (failure != null) {
                            LOG.debug("failed to record a timeline step: {}", failure.getMessage());
                        }
                    });
        }
    }

    /** The latest recovery that promoted this head; empty when somebody else published it. */
    private Optional<String> recovery(Publication publication) {
        String alias = publication.base().substring(prefix.length());
        Instant oldest = clock.instant().minus(RECENT);
        List<RecoveryRecord> recoveries = log.state().recoveries().recoveries();
        for (int i = recoveries.size() - 1; i >= 0; i--) {
            RecoveryRecord recovery = recoveries.get(i);
            if (isOf(recovery.failure(), alias)
                    && recovery.startedAt().isAfter(oldest)
                    && successor(recovery).equals(Optional.of(publication.head()))) {
                return Optional.of(recovery.uid());
            }
        }
        return Optional.empty();
    }

    private static boolean isOf(FailureSummary failure, String alias) {
        return failure.clusterAlias().equals(alias) || failure.clusterName().equals(alias);
    }

    private static Optional<String> successor(RecoveryRecord recovery) {
        return recovery.result()
                .flatMap(RecoveryRecord.Result::successor)
                .or(() -> recovery.undertaking().flatMap(RecoveryRecord.Undertaking::successor))
                .map(Object::toString);
    }
}
