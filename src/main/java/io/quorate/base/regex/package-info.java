/** The regular expressions that users configure. Start at {@link io.quorate.base.regex.UserPattern}. */
@NullMarked
package io.quorate.base.regex;

import org.jspecify.annotations.NullMarked;
