/**
 * The ports through which a node reaches monitored servers, and their values. The sub-packages implement them.
 *
 * <p>Read {@link io.quorate.mysql.ServerGateway} first.
 */
@NullMarked
package io.quorate.mysql;

import org.jspecify.annotations.NullMarked;
