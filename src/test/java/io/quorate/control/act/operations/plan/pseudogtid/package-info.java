@NullMarked
package io.quorate.control.act.operations.plan.pseudogtid;

import org.jspecify.annotations.NullMarked;
