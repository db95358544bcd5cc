/** Adds the configured seed servers and stores the identity of each cluster. */
@NullMarked
package io.quorate.control.observe.discovery;

import org.jspecify.annotations.NullMarked;
