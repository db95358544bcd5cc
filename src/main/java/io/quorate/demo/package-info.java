/** The demo: real servers and nodes on this machine. Packaged apart from the server. */
@NullMarked
package io.quorate.demo;

import org.jspecify.annotations.NullMarked;
