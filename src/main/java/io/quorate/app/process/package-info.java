/** The identity, signals, logging and temporary files of the process. */
@NullMarked
package io.quorate.app.process;

import org.jspecify.annotations.NullMarked;
