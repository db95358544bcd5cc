/**
 * The rules of Pseudo-GTID matching, which finds a replica's position in another server's binary log without GTIDs.
 * Both logs contain the same Pseudo-GTID entry, followed by the same events.
 *
 * <p>This package reads no logs and chooses no sources; callers supply the events. Start at {@link
 * io.quorate.control.act.operations.plan.pseudogtid.LogComparison}.
 */
@NullMarked
package io.quorate.control.act.operations.plan.pseudogtid;

import org.jspecify.annotations.NullMarked;
