/** The log of nodes that share a MySQL backend. Start with {@link io.quorate.log.shared.SharedLog}. */
@NullMarked
package io.quorate.log.shared;

import org.jspecify.annotations.NullMarked;
