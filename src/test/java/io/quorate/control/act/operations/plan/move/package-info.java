@NullMarked
package io.quorate.control.act.operations.plan.move;

import org.jspecify.annotations.NullMarked;
