/**
 * Assembles supervision, recoveries, operations and repairs into a node's {@link io.quorate.app.control.ControlPlane}.
 * A real node and the simulation share this wiring, so it must use no Akka type, thread or system clock.
 */
@NullMarked
package io.quorate.app.control;

import org.jspecify.annotations.NullMarked;
