/** Statements, rows and errors of one SQL session. */
@NullMarked
package io.quorate.adapters.mysql.sql;

import org.jspecify.annotations.NullMarked;
