/** The log of nodes that share a MySQL backend. Start with {@link io.quorate.consensus.log.shared.SharedLog}. */
@NullMarked
package io.quorate.consensus.log.shared;

import org.jspecify.annotations.NullMarked;
