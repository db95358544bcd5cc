@NullMarked
package io.quorate.control.act.recovery.plan.readiness;

import org.jspecify.annotations.NullMarked;
