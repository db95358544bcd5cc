/**
 * {@code quorate prepare}: reads MySQL servers with an administrator's login, plans what they lack, and applies it.
 * {@link io.quorate.prepare.Preparation} is the entry point. The planners do no I/O.
 */
@NullMarked
package io.quorate.prepare;

import org.jspecify.annotations.NullMarked;
