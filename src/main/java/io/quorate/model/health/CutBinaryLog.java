package io.quorate.model.health;

import io.quorate.model.Instance;
import io.quorate.model.LosslessEnd;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationGap;
import io.quorate.model.ReplicationGaps;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import java.util.Optional;

/**
 * A former MariaDB primary that has lost its last transactions in a crash. With {@code init-rpl-role=SLAVE}, crash recovery cuts them
 * from the binary log even if a replica has them. Replication normally discards a server's own transactions, but MariaDB accepts
 * them in {@code gtid_strict_mode} while replica-side semi-sync is on ({@code do_accept_own_server_id} in {@code sql/slave.cc}).
 */
public final class CutBinaryLog {

    private CutBinaryLog() {}

    /**
     * The server's last own transaction in each domain where it lacks some of {@code held}; empty unless a rejoin can fetch them.
     * A write since the failure would have reused a lost GTID. Probes cannot rule that out for a server that has a channel, so the
     * rejoin must also read the start of the binary log.
     */
    public static Optional<GtidSet> transactionsToFetch(Member formerPrimary, GtidSet held) {
        Instance server = formerPrimary.instance().orElse(null);
        if (server == null
                || LosslessEnd.of(formerPrimary)
                        .filter(end -> end.isFollowedBy(
                                server.binaryLog().coordinates().file()))
                        .isEmpty()
                || !acceptsOwnTransactions(server)
                || !server.isReadOnly()
                || server.channels().stream().anyMatch(ReplicationChannel::isReplicating)) {
            return Optional.empty();
        }
        return server.executedGtids()
                .filter(executed -> server.gtid()
                        .binlogStart()
                        .filter(start -> !start.previousGtids().contains(executed))
                        .isEmpty())
                .flatMap(executed -> ReplicationGaps.ofOwnServerId(server, held)
                        .map(ReplicationGap::missing)
                        .filter(missing -> followsPosition(missing, executed)));
    }

    /** A replica never requests a transaction that lies before its position. */
    private static boolean followsPosition(GtidSet missing, GtidSet executed) {
        return missing instanceof MariaDbGtidSet gtids
                && executed instanceof MariaDbGtidSet position
                && gtids.lastGtids().stream()
                        .allMatch(gtid -> position.last(gtid.domain())
                                .filter(last -> last.sequence() >= gtid.sequence())
                                .isEmpty());
    }

    private static boolean acceptsOwnTransactions(Instance server) {
        return server.version().isMariaDb()
                && server.version().isAtLeast(10, 6, 19)
                && server.settings().isOn("gtid_strict_mode");
    }
}
