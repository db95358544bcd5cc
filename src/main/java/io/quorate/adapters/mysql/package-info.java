/**
 * The interfaces through which a node accesses monitored servers, and their value types. The sub-packages implement
 * them.
 *
 * <p>Read {@link io.quorate.adapters.mysql.ServerGateway} first.
 */
@NullMarked
package io.quorate.adapters.mysql;

import org.jspecify.annotations.NullMarked;
