@NullMarked
package io.quorate.control.act.operations.plan;

import org.jspecify.annotations.NullMarked;
