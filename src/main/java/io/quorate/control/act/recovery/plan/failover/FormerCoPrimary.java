package io.quorate.control.act.recovery.plan.failover;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/**
 * Recognizes a co-primary that is unreachable and was replaced by the other co-primary. The current primary keeps its
 * channel to that former co-primary, so that circular replication resumes when the server returns. Until then the
 * former co-primary can neither be promoted nor take writes.
 */
final class FormerCoPrimary {

    private FormerCoPrimary() {}

    /**
     * Whether the member is unreachable, and the latest failover between the two co-primaries replaced it with
     * {@code currentPrimary}.
     *
     * @param currentPrimary the other co-primary
     * @param recoveries the whole recovery history
     */
    static boolean isReplacedBy(Member member, InstanceKey currentPrimary, List<RecoveryRecord> recoveries) {
        InstanceKey key = member.key();
        return !member.isLastCheckValid()
                && recoveries.stream()
                        .filter(r -> r.kind() == RecoveryKind.CO_PRIMARY)
                        .filter(r ->
                                isFailoverFromTo(r, key, currentPrimary) || isFailoverFromTo(r, currentPrimary, key))
                        .max(Comparator.comparingLong(RecoveryRecord::id))
                        .filter(lastFailover -> isFailoverFromTo(lastFailover, key, currentPrimary))
                        .filter(lastFailover -> !wasWritableSince(member, lastFailover.startedAt()))
                        .isPresent();
    }

    private static boolean isFailoverFromTo(RecoveryRecord recovery, InstanceKey failed, InstanceKey successor) {
        return recovery.failure().key().equals(failed)
                && recovery.successor().filter(successor::equals).isPresent();
    }

    /** Whether the server came back after the failover and was seen writable. */
    private static boolean wasWritableSince(Member member, Instant replacedAt) {
        return member.observation().lastSeen().filter(replacedAt::isBefore).isPresent()
                && member.instance().filter(instance -> !instance.isReadOnly()).isPresent();
    }
}
