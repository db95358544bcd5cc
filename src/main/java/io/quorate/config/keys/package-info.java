/**
 * Declares every configuration key as data: name, type, default, origin, support status and a short description. The
 * configuration reader, the reference page and the full sample file all derive from these declarations.
 *
 * <p>This package reads no files. Validation that involves more than one key is in {@code io.quorate.config}.
 *
 * <p>Read {@link io.quorate.config.keys.Key} first, then any of the {@code *Keys} lists.
 */
@NullMarked
package io.quorate.config.keys;

import org.jspecify.annotations.NullMarked;
