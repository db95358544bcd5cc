@NullMarked
package io.quorate.control.act.recovery.plan.failover;

import org.jspecify.annotations.NullMarked;
