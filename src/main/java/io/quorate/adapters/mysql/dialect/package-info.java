/** The SQL of each server flavor and version. */
@NullMarked
package io.quorate.adapters.mysql.dialect;

import org.jspecify.annotations.NullMarked;
