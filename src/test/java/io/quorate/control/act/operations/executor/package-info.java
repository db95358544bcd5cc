@NullMarked
package io.quorate.control.act.operations.executor;

import org.jspecify.annotations.NullMarked;
