/** Implements the server ports over MySQL Connector/J. */
@NullMarked
package io.quorate.mysql.jdbc;

import org.jspecify.annotations.NullMarked;
