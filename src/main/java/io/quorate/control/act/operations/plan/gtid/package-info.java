/**
 * Operations that enable or disable GTID positioning, and that locate and remove errant transactions.
 *
 * <p>The planners are pure functions and do not connect to servers. Start at
 * {@link io.quorate.control.act.operations.plan.gtid.ErrantTransactions}.
 */
@NullMarked
package io.quorate.control.act.operations.plan.gtid;

import org.jspecify.annotations.NullMarked;
