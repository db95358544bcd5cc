package io.quorate.control.act.gate.erase;

import io.quorate.model.IncompleteData;
import io.quorate.model.Instance;
import io.quorate.model.LostTransactions;
import io.quorate.model.LostTransactions.ReceivedTransactions;
import io.quorate.model.Member;
import io.quorate.model.RecordEntry.ReusedGtids;
import io.quorate.model.ReplicationGap;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.util.Optional;

/**
 * The transactions that a server has executed and its source lacks.
 *
 * @param gtids the transactions that are known by GTID
 * @param hasDiverged whether there may be more, because the source has other transactions under some of the same GTIDs
 */
public record UniqueTransactions(GtidSet gtids, boolean hasDiverged) {

    /** Empty if the GTID sets cannot be compared. */
    public static Optional<UniqueTransactions> of(ErasureFacts facts) {
        return facts.source()
                .flatMap(source -> facts.server()
                        .executedGtids()
                        .flatMap(executed ->
                                source.executedGtids().map(all -> UnreplicatedTransactions.of(executed, all)))
                        .map(errant -> withReusedGtids(errant, source, facts)));
    }

    private static UniqueTransactions withReusedGtids(GtidSet errant, Instance source, ErasureFacts facts) {
        if (facts.server().executedGtids().filter(GtidSet::isEmpty).isPresent()) {
            return new UniqueTransactions(errant, false);
        }
        Optional<GtidSet> reused = LostTransactions.gtidsReusedByFormerPrimary(
                        facts.member(), source, facts.context().failoverStartedAt())
                .filter(gtids -> gtids.getClass() == errant.getClass());
        // A MariaDB position does not show where the reuse began.
        return reused.filter(MariaDbGtidSet.class::isInstance).isPresent()
                ? new UniqueTransactions(errant, true)
                : new UniqueTransactions(
                        reused.map(errant::union).orElse(errant), hasTransactionsThatSourceLost(source, facts));
    }

    /** The server gets its tag only after replication has resumed. Until then, the source's tag or a probe shows the loss. */
    private static boolean hasTransactionsThatSourceLost(Instance source, ErasureFacts facts) {
        Member server = facts.member();
        return IncompleteData.recordedGap(server)
                        .filter(gap ->
                                gap.kind() == ReplicationGap.Kind.DIVERGED || hasReusedGtidsOf(gap, facts.server()))
                        .isPresent()
                || facts.context()
                        .member(source.key())
                        .filter(member -> member.record().has(ReusedGtids.class))
                        .isPresent()
                || facts.holdsLostBinlogTail()
                || ReceivedTransactions.of(server.observation())
                        .filter(received -> received.source().equals(source.key()))
                        .flatMap(received ->
                                received.lostBy(source, facts.context().now()))
                        .flatMap(lost -> LostTransactions.reusedGtids(source, lost))
                        .isPresent();
    }

    /** A local write takes the first of the server's own GTIDs that is free. */
    private static boolean hasReusedGtidsOf(ReplicationGap gap, Instance server) {
        GtidSet reusable = gap.reusableBy(server);
        return reusable instanceof OracleGtidSet own
                && server.executedGtids().orElse(null) instanceof OracleGtidSet executed
                && !own.intersect(executed).isEmpty();
    }

    public boolean isEmpty() {
        return gtids.isEmpty() && !hasDiverged;
    }

    boolean includes(UniqueTransactions other) {
        return UnreplicatedTransactions.of(other.gtids, gtids).isEmpty() && (hasDiverged || !other.hasDiverged);
    }

    String describe() {
        String diverged = "transactions whose GTIDs have been reused";
        return gtids.isEmpty()
                ? diverged
                : "errant transactions " + gtids.toLine() + (hasDiverged ? " and " + diverged : "");
    }
}
