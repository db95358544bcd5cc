@NullMarked
package io.quorate.control.act.recovery.plan.gate;

import org.jspecify.annotations.NullMarked;
