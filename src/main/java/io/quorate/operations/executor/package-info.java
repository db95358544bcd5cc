/** Executes the steps of a plan on servers. */
@NullMarked
package io.quorate.operations.executor;

import org.jspecify.annotations.NullMarked;
