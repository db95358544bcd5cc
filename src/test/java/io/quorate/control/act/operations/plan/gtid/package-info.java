@NullMarked
package io.quorate.control.act.operations.plan.gtid;

import org.jspecify.annotations.NullMarked;
