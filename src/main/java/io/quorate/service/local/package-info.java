/** Implements the interfaces of {@link io.quorate.service.port} with this node's actors. */
@NullMarked
package io.quorate.service.local;

import org.jspecify.annotations.NullMarked;
