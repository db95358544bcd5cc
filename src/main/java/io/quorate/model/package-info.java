/**
 * Immutable values such as servers, topologies, downtimes and promotion rules. The rest of the code base builds on
 * them.
 *
 * <p>This package uses no SQL, JSON or logger, and of the other Quorate packages only {@code base.text} and {@code base.regex}.
 * Start at {@link io.quorate.model.Instance}.
 */
@NullMarked
package io.quorate.model;

import org.jspecify.annotations.NullMarked;
