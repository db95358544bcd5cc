@NullMarked
package io.quorate.control.act.recovery.plan;

import org.jspecify.annotations.NullMarked;
