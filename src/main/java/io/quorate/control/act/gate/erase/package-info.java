/**
 * Decides whether a server's data or binary logs may be deleted.
 *
 * <p>The rules are pure functions and do not connect to servers. Start at
 * {@link io.quorate.control.act.gate.erase.ErasureGate}.
 */
@NullMarked
package io.quorate.control.act.gate.erase;

import org.jspecify.annotations.NullMarked;
