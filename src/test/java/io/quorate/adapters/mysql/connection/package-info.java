@NullMarked
package io.quorate.adapters.mysql.connection;

import org.jspecify.annotations.NullMarked;
