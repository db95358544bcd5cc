/** The SQL of each server flavour and version. */
@NullMarked
package io.quorate.mysql.dialect;

import org.jspecify.annotations.NullMarked;
