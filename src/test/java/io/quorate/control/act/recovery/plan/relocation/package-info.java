@NullMarked
package io.quorate.control.act.recovery.plan.relocation;

import org.jspecify.annotations.NullMarked;
