/** Opens, guards and closes connections to monitored servers. */
@NullMarked
package io.quorate.adapters.mysql.connection;

import org.jspecify.annotations.NullMarked;
