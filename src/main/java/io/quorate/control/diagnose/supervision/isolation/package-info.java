/**
 * Sets a primary read-only when its data center is cut off from the others. If no failover follows, the leader makes
 * the primary writable again after the partition has healed. Start with {@link IsolationGuard}.
 */
@NullMarked
package io.quorate.control.diagnose.supervision.isolation;

import org.jspecify.annotations.NullMarked;
