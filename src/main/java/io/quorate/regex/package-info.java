/** The regular expressions that users configure. Start at {@link io.quorate.regex.UserPattern}. */
@NullMarked
package io.quorate.regex;

import org.jspecify.annotations.NullMarked;
