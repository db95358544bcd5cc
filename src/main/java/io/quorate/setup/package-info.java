/** Writes the files of a new installation. Start at {@link io.quorate.setup.SetupFolder}. */
@NullMarked
package io.quorate.setup;

import org.jspecify.annotations.NullMarked;
