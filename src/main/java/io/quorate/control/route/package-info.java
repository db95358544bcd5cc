/** Tells proxies, drivers and key-value stores where the primary is. */
@NullMarked
package io.quorate.control.route;

import org.jspecify.annotations.NullMarked;
