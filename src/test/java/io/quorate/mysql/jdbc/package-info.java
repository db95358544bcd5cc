@NullMarked
package io.quorate.mysql.jdbc;

import org.jspecify.annotations.NullMarked;
