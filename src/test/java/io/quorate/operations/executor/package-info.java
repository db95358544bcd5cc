@NullMarked
package io.quorate.operations.executor;

import org.jspecify.annotations.NullMarked;
