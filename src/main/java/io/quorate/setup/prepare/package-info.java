/**
 * {@code quorate prepare}: reads MySQL servers with an administrator's login, plans what they lack, and applies it.
 * {@link io.quorate.setup.prepare.Preparation} is the entry point. The planners do no I/O.
 */
@NullMarked
package io.quorate.setup.prepare;

import org.jspecify.annotations.NullMarked;
