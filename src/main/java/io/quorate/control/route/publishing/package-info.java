/** The key-value entries that name the primary of each cluster. */
@NullMarked
package io.quorate.control.route.publishing;

import org.jspecify.annotations.NullMarked;
