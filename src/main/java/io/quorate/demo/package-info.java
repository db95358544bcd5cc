/** The demo: real servers and nodes on this machine. Packaged separately from the Quorate server. */
@NullMarked
package io.quorate.demo;

import org.jspecify.annotations.NullMarked;
