package io.quorate.control.act.recovery.run.failover;

import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.act.recovery.plan.failover.RequiredGtidsCheck;
import io.quorate.control.act.recovery.run.IntentWriter;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Verdict;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.intent.RequiredGtids;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps the {@link RequiredGtids} during a failover. A replica that fails or restarts no longer shows what it had, so only
 * this record tells a later candidate, leader or failover that transactions are missing.
 */
final class RequiredTransactions {

    private final IntentWriter intent;

    private final Optional<GtidSet> inherited;

    private Optional<GtidSet> required;

    RequiredTransactions(IntentWriter intent, PrimaryFailure failure) {
        this.intent = intent;
        this.inherited = failure.required();
        this.required = inherited;
    }

    Optional<GtidSet> all() {
        return required;
    }

    void add(GtidSet gtids) {
        required = Optional.of(
                required.filter(gtids.getClass()::isInstance).map(gtids::union).orElse(gtids));
        intent.require(required.get());
    }

    /**
     * Adds the transactions that MariaDB has dropped from relay logs during the freeze, because the next failover would find no
     * trace of them. Returns whether there are any.
     */
    boolean addDiscardedRelayLogs(PrimaryFailure failure, Measurement measurement) {
        List<GtidSet> discarded = measurement.positions().values().stream()
                .flatMap(after -> Stream.ofNullable(failure.reprobedPositions().get(after.key()))
                        .flatMap(before -> before.channels().stream())
                        .filter(ReplicationChannel::wouldPurgeRelayLogs)
                        .flatMap(before -> before
                                .retrievedGtids()
                                .filter(received -> Stream.concat(
                                                after.executed().stream(),
                                                after.channel(before).retrievedGtids().stream())
                                        .noneMatch(held -> held.contains(received)))
                                .stream()))
                .toList();
        discarded.forEach(this::add);
        return !discarded.isEmpty();
    }

    /** Whether the candidate has what an earlier recovery or a failed replica had. */
    Verdict check(ReplicaPosition candidate, Measurement measurement) {
        return RequiredGtidsCheck.of(
                candidate.key(), candidate.executed(), measurement.failures().isEmpty() ? inherited : required);
    }
}
