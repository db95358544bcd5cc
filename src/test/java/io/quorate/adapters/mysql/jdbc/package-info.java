@NullMarked
package io.quorate.adapters.mysql.jdbc;

import org.jspecify.annotations.NullMarked;
