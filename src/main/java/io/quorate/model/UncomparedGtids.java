package io.quorate.model;

import io.quorate.model.gtid.GtidSet;

/**
 * A former primary has assigned these GTIDs first after a restart. If that restart has lost transactions, this server may have other
 * transactions under them.
 */
public record UncomparedGtids(GtidSet gtids) implements RecordEntry {
    public static final String TAG = "uncompared-gtids";
}
