/** Implements the service ports with this node's actors. */
@NullMarked
package io.quorate.service.local;

import org.jspecify.annotations.NullMarked;
