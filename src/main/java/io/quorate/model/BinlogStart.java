package io.quorate.model;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.model.gtid.GtidSet;

/**
 * The name and initial GTID set of the binary log file that a server was writing when a probe first connected.
 *
 * <p>A server opens a new file when it starts, so after a restart {@code previousGtids} shows which transactions
 * survived. If the log was rotated before the probe connected, the set also holds newer transactions. The set always
 * includes every transaction that the server had at startup.
 *
 * @param previousGtids {@code Previous_gtids} of the file; {@code Gtid_list} on MariaDB
 */
public record BinlogStart(
        String file, @JsonProperty("previous") GtidSet previousGtids) {

    /** Tells this start from the server's other ones, also after a reset of its binary logs. */
    public String id() {
        return file + " " + previousGtids.count();
    }
}
