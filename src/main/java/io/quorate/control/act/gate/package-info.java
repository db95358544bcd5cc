/**
 * The last check before a server becomes writable. {@link io.quorate.control.act.gate.WriteGate} derives its conditions from the
 * cluster's record, so no caller can leave one out.
 */
@NullMarked
package io.quorate.control.act.gate;

import org.jspecify.annotations.NullMarked;
