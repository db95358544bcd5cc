/** The record of a copy or a rewind of a server. */
@NullMarked
package io.quorate.model.copy;

import org.jspecify.annotations.NullMarked;
