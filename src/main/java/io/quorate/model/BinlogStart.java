package io.quorate.model;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The name and initial GTID set of the binary log file that a server was writing when a probe first connected.
 *
 * <p>A server opens a new file when it starts, so after a restart {@code previousGtids} shows which transactions
 * survived. If the log was rotated before the probe connected, the set also holds newer transactions. The set always
 * includes every transaction that the server had at startup.
 *
 * @param previousGtids {@code Previous_gtids} of the file; {@code Gtid_list} on MariaDB
 * @param earlier the files just before this one, oldest first. They show what an earlier restart has lost. Empty unless the server
 *     had just started
 */
public record BinlogStart(
        String file, @JsonProperty("previous") GtidSet previousGtids, List<BinlogStart> earlier) {

    /** Each costs the first probe after a restart one round trip. */
    public static final int MAX_EARLIER_FILES = 3;

    /** How long after a restart its losses are looked for. That is long enough to tag a primary that restarts during its failover. */
    public static final Duration RESTART_MEMORY = Duration.ofMinutes(1);

    public BinlogStart {
        earlier = List.copyOf(earlier);
    }

    public BinlogStart(String file, GtidSet previousGtids) {
        this(file, previousGtids, List.of());
    }

    /** The oldest of the known files that began after these coordinates. */
    public Optional<BinlogStart> firstAfter(BinlogCoordinates coordinates) {
        return Stream.concat(earlier.stream(), Stream.of(this))
                .filter(start -> !coordinates.isEmpty()
                        && BinlogCoordinates.binary(start.file, 0).isAfter(coordinates))
                .findFirst();
    }

    /** Tells this start from the server's other ones, also after a reset of its binary logs. */
    public String id() {
        return file + " " + previousGtids.count();
    }
}
