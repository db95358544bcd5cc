package io.quorate.control.act.recovery.plan;

import io.quorate.config.keys.Key;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.Values;

/** What to do if the successor would lack transactions that Quorate has seen. */
public enum KnownLossPolicy {
    /** Promote no replica. */
    REFUSE,
    /** Wait for an operator, unless no client saw the transactions commit or a crash caught them in flight. */
    ASK,
    /** Promote and report the loss, unless it breaks a semi-sync guarantee. */
    ACCEPT;

    static KnownLossPolicy of(Values values) {
        Key<Boolean> key = RecoveryKeys.FAIL_MASTER_PROMOTION_ON_KNOWN_LOSS;
        if (!values.get(key)) {
            return ACCEPT;
        }
        return values.isSetByUser(key) ? REFUSE : ASK;
    }
}
