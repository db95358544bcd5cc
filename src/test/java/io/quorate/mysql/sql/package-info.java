@NullMarked
package io.quorate.mysql.sql;

import org.jspecify.annotations.NullMarked;
