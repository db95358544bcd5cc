package io.quorate.control.act.recovery.run.failover;

import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.act.recovery.run.IntentWriter;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.intent.RequiredGtids;
import java.util.Optional;

/**
 * Keeps the {@link RequiredGtids} during a failover. A replica that fails or restarts no longer shows what it had, so only
 * this record tells a later candidate, leader or failover that transactions are missing.
 */
final class RequiredTransactions {

    private final IntentWriter intent;

    /** What earlier recoveries require, unless the primary's last probe shows it: the planner judges that probe itself. */
    private final Optional<GtidSet> inherited;

    private Optional<GtidSet> required;

    RequiredTransactions(IntentWriter intent, PrimaryFailure failure) {
        this.intent = intent;
        Optional<Instance> primary = failure.topology().member(failure.failed()).flatMap(Member::instance);
        this.inherited = intent.earlier()
                .required()
                .flatMap(stored -> primary.map(stored::missingOn).orElseGet(() -> Optional.of(stored.set())));
        this.required = inherited;
    }

    void add(GtidSet gtids) {
        required = Optional.of(
                required.filter(gtids.getClass()::isInstance).map(gtids::union).orElse(gtids));
        intent.require(required.get());
    }

    /** Describes what an earlier recovery or a failed replica had, and the candidate lacks; empty if it has everything. */
    Optional<String> describeMissing(ReplicaPosition candidate, Measurement measurement) {
        return (measurement.failures().isEmpty() ? inherited : required)
                .flatMap(gtids -> candidate.executed().map(gtids::subtract))
                .filter(missing -> !missing.isEmpty())
                .map(missing -> candidate.key() + " cannot get transactions that were in the cluster earlier: "
                        + missing.toLine());
    }
}
