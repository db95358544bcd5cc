package io.quorate.control.act.recovery.plan.converge;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;

/**
 * The moment of a promotion, as coordinates in the binary logs of both the failed primary and its successor. A replica
 * without GTIDs that has reached the first position can continue from the second.
 *
 * @param failedPrimaryCoordinates how far the successor had read the failed primary's log
 * @param successorCoordinates where the successor's own log ended before it took writes
 */
public record PromotionPoint(
        BinlogCoordinates failedPrimaryCoordinates, InstanceKey successor, BinlogCoordinates successorCoordinates) {}
