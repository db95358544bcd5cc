/** The actor that runs one recovery, from its registration to its result. */
@NullMarked
package io.quorate.recovery.run.actor;

import org.jspecify.annotations.NullMarked;
