package io.quorate.model;

import io.quorate.base.text.Plurals;
import io.quorate.model.RecoveryRecord.Loss;
import io.quorate.model.gtid.GtidSet;
import java.time.Instant;
import java.util.Optional;

/**
 * Whether a recovery has given up commits that clients of the old primary saw succeed. That is independent of whether
 * it has promoted a server. The component and constant names are stored.
 *
 * @param transactions what the successor is known to lack; present for {@link Verdict#LOST}. Others may be missing too
 *     until the old primary has been compared
 * @param baseline empty without GTIDs, and unless a failover has promoted a server
 */
public record RecoveryCost(Reason reason, Optional<Loss> transactions, Optional<Baseline> baseline) {

    public enum Verdict {
        NOTHING_LOST("Nothing lost"),
        POSSIBLY_LOST("Commits possibly lost"),
        LOST("Commits lost");

        private final String label;

        Verdict(String label) {
            this.label = label;
        }

        public String label() {
            return label;
        }
    }

    public enum Reason {
        PRIMARY_NOT_REPLACED(Verdict.NOTHING_LOST, "the recovery replaced no primary"),
        LAST_COMMIT_RECEIVED(
                Verdict.NOTHING_LOST,
                "the old primary's writes were stopped, and its last commit reached the successor"),
        SEMI_SYNC(
                Verdict.NOTHING_LOST,
                "every commit waited for a replica, and the successor got all that the replicas had"),
        OLD_PRIMARY_COMPARED(
                Verdict.NOTHING_LOST, "the old primary is back, and holds nothing that the successor lacked"),
        NEVER_ACKNOWLEDGED(Verdict.NOTHING_LOST, "no client saw the old primary's remaining transactions succeed"),

        ASYNCHRONOUS(
                Verdict.POSSIBLY_LOST,
                "the old primary could commit without a replica, so only that server can show what its last commits were"),
        OLD_PRIMARY_NOT_SEEN(
                Verdict.POSSIBLY_LOST,
                "every commit waited for a replica, but only the old primary can show that it has not ended those waits"),
        REPLICA_NOT_STOPPED(
                Verdict.POSSIBLY_LOST,
                "a semi-sync replica may have acknowledged commits that the failover could not see"),
        GUARANTEE_IN_DOUBT(
                Verdict.POSSIBLY_LOST, "the failover has found signs that the successor lacks commits; see its errors"),
        OLD_PRIMARY_NOT_DURABLE(
                Verdict.POSSIBLY_LOST,
                "the failed primary did not sync every commit, so its restart may have erased the last ones"),
        ACKNOWLEDGEMENT_UNKNOWN(
                Verdict.POSSIBLY_LOST,
                "the successor lacks transactions of the old primary, and nothing shows whether clients saw them succeed"),
        GTIDS_REUSED(
                Verdict.POSSIBLY_LOST,
                "the old primary may have taken commits under GTIDs that it had used before its restart"),
        PROMOTION_UNFINISHED(Verdict.POSSIBLY_LOST, "a promotion was begun, and neither completed nor fully undone"),
        NOT_RECORDED(Verdict.POSSIBLY_LOST, "the recovery has recorded no evidence"),

        NOT_REPLICATED(Verdict.LOST, "the successor was promoted without them"),
        FOUND_ON_OLD_PRIMARY(Verdict.LOST, "the old primary has committed them, and the successor lacks them"),
        SUCCESSOR_RESTARTED(Verdict.LOST, "the successor has lost them in a restart");

        private final Verdict verdict;
        private final String explanation;

        Reason(Verdict verdict, String explanation) {
            this.verdict = verdict;
            this.explanation = explanation;
        }
    }

    /**
     * What a returned primary is compared with. The current primary cannot serve for that, because it may since have
     * been given the missing GTIDs as empty transactions.
     *
     * @param successorsGtids what the successor had at its promotion
     * @param serverId the old primary's {@link ServerIdentity#id}
     * @param writableAt when its last successful probe began, if that probe found it writable
     * @param wasDurable whether the old primary synced every commit to disk
     * @param wasSemiSync whether its commits waited for a replica
     */
    public record Baseline(
            String successorsGtids,
            String serverId,
            Optional<Instant> writableAt,
            boolean wasDurable,
            boolean wasSemiSync) {

        public GtidSet held() {
            return GtidSet.parse(successorsGtids);
        }
    }

    public static RecoveryCost of(Reason reason) {
        return new RecoveryCost(reason, Optional.empty(), Optional.empty());
    }

    public Verdict verdict() {
        return reason.verdict;
    }

    /** A copy with the same baseline. */
    public RecoveryCost corrected(Reason newReason, Optional<Loss> newTransactions) {
        return new RecoveryCost(newReason, newTransactions, baseline);
    }

    /** Empty if no transactions are named, or only a range of the binary log. */
    public Optional<GtidSet> namedGtids() {
        return transactions
                .filter(loss -> loss.count().isPresent())
                .flatMap(loss -> GtidSet.tryParse(loss.transactions()));
    }

    /** The transactions that this cost names, together with further ones. */
    public Loss including(GtidSet missing, Instant at) {
        Optional<GtidSet> named = namedGtids().filter(missing.getClass()::isInstance);
        if (named.filter(gtids -> gtids.contains(missing)).isPresent()) {
            return transactions.orElseThrow();
        }
        GtidSet all = named.map(missing::union).orElse(missing);
        // The numbers of MariaDB's GTIDs give only a lower bound if the server has reused some of them.
        long count = all.fold(
                GtidSet::count,
                position -> Math.max(
                        position.lastGtids().size(),
                        baseline.map(found -> position.countNotIn(found.held())).orElse(0L)));
        return new Loss(all.toLine(), Optional.of(count), at);
    }

    /** Whether there are signs of a loss. Missing evidence alone, as after any asynchronous failover, is no such sign. */
    public boolean isAlarming() {
        return verdict() == Verdict.LOST
                || reason == Reason.GUARANTEE_IN_DOUBT
                || reason == Reason.ACKNOWLEDGEMENT_UNKNOWN
                || reason == Reason.GTIDS_REUSED;
    }

    /** One sentence that begins with the verdict, without a full stop. */
    public String describe() {
        return verdict().label()
                + transactions
                        .filter(found -> verdict() != Verdict.NOTHING_LOST)
                        .map(found -> " (" + describe(found) + ")")
                        .orElse("")
                + ": " + reason.explanation;
    }

    /** A MariaDB position names only the last of the transactions. */
    private static String describe(Loss loss) {
        boolean isPosition = loss.transactions().indexOf(':') < 0;
        return loss.count()
                        .map(count -> Plurals.of(count, "transaction") + (isPosition && count > 1 ? " up to " : ", "))
                        .orElse("")
                + loss.transactions();
    }
}
