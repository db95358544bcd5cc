@NullMarked
package io.quorate.adapters.mysql.sql;

import org.jspecify.annotations.NullMarked;
