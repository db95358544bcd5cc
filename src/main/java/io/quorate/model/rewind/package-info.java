/** What a rewind would undo on a server, or why it cannot. */
@NullMarked
package io.quorate.model.rewind;

import org.jspecify.annotations.NullMarked;
