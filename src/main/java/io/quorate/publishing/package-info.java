/** The key-value entries that name the primary of each cluster. */
@NullMarked
package io.quorate.publishing;

import org.jspecify.annotations.NullMarked;
