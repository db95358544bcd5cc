/**
 * Operations that change the source of one or more replicas, by GTID, Pseudo-GTID or binlog coordinates. Each operation
 * is a record that builds its own plan. Package-private classes hold the shared logic.
 *
 * <p>As in {@link io.quorate.control.act.operations.plan}, planners do not connect to servers or read a clock. A
 * planner never disables a replica's GTID positioning unless the request asks for it. Start at
 * {@link io.quorate.control.act.operations.plan.move.Relocate}.
 */
@NullMarked
package io.quorate.control.act.operations.plan.move;

import org.jspecify.annotations.NullMarked;
