/** Executors and periodic tasks. */
@NullMarked
package io.quorate.concurrent;

import org.jspecify.annotations.NullMarked;
