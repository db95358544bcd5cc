package io.quorate.model;

import io.quorate.model.gtid.GtidSet;

/**
 * Quorate has set {@code MASTER_USE_GTID = no} on a stopped MariaDB replica, so that a start keeps its relay logs.
 *
 * @param received what the relay logs held then
 * @param isRestoring whether Quorate may have stopped the replica to turn GTIDs on again, and must start it
 */
public record GtidsOff(String channel, GtidSet received, boolean isRestoring) implements RecordEntry {
    public static final String TAG = "gtids-off";
}
