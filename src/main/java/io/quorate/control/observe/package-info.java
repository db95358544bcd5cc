/** Finds and probes servers, and publishes what is known about them. */
@NullMarked
package io.quorate.control.observe;

import org.jspecify.annotations.NullMarked;
