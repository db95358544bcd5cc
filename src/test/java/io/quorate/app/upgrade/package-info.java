/** Stores written by the released build, and the program that recorded them. */
@NullMarked
package io.quorate.app.upgrade;

import org.jspecify.annotations.NullMarked;
