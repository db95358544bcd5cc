@NullMarked
package io.quorate.mysql.dialect;

import org.jspecify.annotations.NullMarked;
