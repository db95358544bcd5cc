/** Implements the gateway interfaces with MySQL Connector/J. */
@NullMarked
package io.quorate.adapters.mysql.jdbc;

import org.jspecify.annotations.NullMarked;
