@NullMarked
package io.quorate.mysql.connection;

import org.jspecify.annotations.NullMarked;
