package io.quorate.model;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.model.gtid.GtidSet;
import java.util.Optional;

/**
 * A server's GTID variables. A component is empty if the server lacks it or did not report it.
 *
 * @param mode {@code gtid_mode}, such as {@code ON} or {@code OFF_PERMISSIVE}; empty on MariaDB
 * @param executed {@code gtid_executed}. On MariaDB, the union of {@code gtid_current_pos} (or {@code gtid_binlog_pos}
 *     if that is empty) and {@code gtid_binlog_state}. The latter shows which servers wrote the transactions.
 * @param purged {@code gtid_purged}; probes leave it empty on MariaDB
 * @param errant the transactions that the server has and its source lacks, computed once both have been probed; an
 *     empty set if there are none
 * @param binlogStart the name and initial GTID set of the binary log file that the server was writing when the probe
 * connected. Probes collect it only from servers that are writable or have no source.
 * @param binlogState MariaDB's {@code gtid_binlog_state} on its own. Unlike the GTID position, it does not advance when
 *     the replica skips events.
 */
public record GtidState(
        String mode,
        Optional<GtidSet> executed,
        Optional<GtidSet> purged,
        Optional<GtidSet> errant,
        @JsonProperty("logStart") Optional<BinlogStart> binlogStart,
        Optional<GtidSet> binlogState) {

    public static final GtidState NONE = new GtidState("", Optional.empty(), Optional.empty(), Optional.empty());

    /** Creates a state without {@code binlogStart} and {@code binlogState}. */
    public GtidState(String mode, Optional<GtidSet> executed, Optional<GtidSet> purged, Optional<GtidSet> errant) {
        this(mode, executed, purged, errant, Optional.empty(), Optional.empty());
    }

    /**
     * Whether {@code gtid_mode} is set to anything but {@code OFF}, so that the server supports MySQL's GTIDs as
     * opposed to MariaDB's.
     */
    public boolean supportsOracleGtid() {
        return !mode.isEmpty() && !mode.equals("OFF");
    }

    public boolean hasErrant() {
        return errant.isPresent() && !errant.get().isEmpty();
    }

    public GtidState withErrant(GtidSet set) {
        return new GtidState(mode, executed, purged, Optional.of(set), binlogStart, binlogState);
    }

    public GtidState withBinlogStart(Optional<BinlogStart> start) {
        return start.equals(binlogStart) ? this : new GtidState(mode, executed, purged, errant, start, binlogState);
    }
}
