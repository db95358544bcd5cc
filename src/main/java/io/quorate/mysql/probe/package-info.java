/** Reads the state of a server. */
@NullMarked
package io.quorate.mysql.probe;

import org.jspecify.annotations.NullMarked;
