/**
 * This node's current view of the fleet. Supervisors publish to it and the APIs read from it, without waiting for each
 * other. Views are immutable, so a reader can keep one for as long as it needs.
 *
 * <p>This package changes neither servers nor the replicated state, and does not depend on JSON or HTTP.
 *
 * <p>Start with {@link io.quorate.control.observe.readmodel.ReadModel}, then
 * {@link io.quorate.control.observe.readmodel.FleetView}.
 */
@NullMarked
package io.quorate.control.observe.readmodel;

import org.jspecify.annotations.NullMarked;
