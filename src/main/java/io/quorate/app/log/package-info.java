/** Opens the replicated log that the configuration selects. */
@NullMarked
package io.quorate.app.log;

import org.jspecify.annotations.NullMarked;
