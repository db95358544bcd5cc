package io.quorate.adapters.mysql.binlog;

import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtid;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import java.util.ArrayList;
import java.util.List;

/** Decides which transactions an export needs, and tracks those that it still lacks. Not thread-safe. */
public sealed interface ExportSelection {

    static ExportSelection of(GtidSet wanted, GtidSet elsewhere) {
        return wanted.fold(
                MySql::new,
                lastGtids -> new MariaDb(lastGtids, elsewhere.fold(set -> MariaDbGtidSet.empty(), state -> state)));
    }

    /** The wanted transactions among these. */
    GtidSet wantedOf(GtidSet gtids);

    void markSaved(GtidSet gtid);

    /** @param purged the GTIDs before the first file that was read */
    GtidSet missing(GtidSet purged);

    /** Whether the rest of the binary log cannot hold a wanted transaction. */
    boolean isSatisfied();

    final class MySql implements ExportSelection {
        private final OracleGtidSet wanted;
        private OracleGtidSet unsaved;

        MySql(OracleGtidSet wanted) {
            this.wanted = wanted;
            this.unsaved = wanted;
        }

        @Override
        public GtidSet wantedOf(GtidSet gtids) {
            return gtids.subtract(gtids.subtract(wanted));
        }

        @Override
        public void markSaved(GtidSet gtid) {
            unsaved = unsaved.subtract(gtid);
        }

        @Override
        public GtidSet missing(GtidSet purged) {
            return unsaved;
        }

        @Override
        public boolean isSatisfied() {
            return unsaved.isEmpty();
        }
    }

    /**
     * A wanted GTID stands for the transactions of its domain and server ID that follow the last one that is elsewhere.
     * If the wanted GTID is itself elsewhere, it was reused from an unknown point on, and so stands for all of them.
     */
    final class MariaDb implements ExportSelection {
        private final MariaDbGtidSet wanted;
        private final MariaDbGtidSet elsewhere;

        /** Without {@code log_slave_updates}, a replicated transaction is in the position but in no binary log. */
        private final List<MariaDbGtid> unsaved;

        MariaDb(MariaDbGtidSet wanted, MariaDbGtidSet elsewhere) {
            this.wanted = wanted;
            this.elsewhere = elsewhere;
            this.unsaved = new ArrayList<>(wanted.lastGtids());
        }

        @Override
        public GtidSet wantedOf(GtidSet gtids) {
            return MariaDbGtidSet.of(
                    lastGtids(gtids).stream().filter(this::isWanted).toList());
        }

        private boolean isWanted(MariaDbGtid gtid) {
            long lastElsewhere = elsewhere
                    .lastOf(gtid.domain(), gtid.server())
                    .map(MariaDbGtid::sequence)
                    .orElse(0L);
            return wanted.lastOf(gtid.domain(), gtid.server())
                    .filter(last -> gtid.sequence() > lastElsewhere || last.sequence() <= lastElsewhere)
                    .isPresent();
        }

        @Override
        public void markSaved(GtidSet gtid) {
            unsaved.removeAll(lastGtids(gtid));
        }

        /** Call once the binary logs have been read to their end. Purged transactions still count as missing. */
        public void dropUnloggedOf(long serverId) {
            unsaved.removeIf(gtid -> gtid.server() == serverId);
        }

        @Override
        public GtidSet missing(GtidSet purged) {
            return MariaDbGtidSet.of(unsaved).union(wantedOf(purged));
        }

        /** Without {@code gtid_strict_mode}, a sequence number can occur again. */
        @Override
        public boolean isSatisfied() {
            return false;
        }

        private static List<MariaDbGtid> lastGtids(GtidSet gtids) {
            return gtids.fold(set -> List.of(), MariaDbGtidSet::lastGtids);
        }
    }
}
