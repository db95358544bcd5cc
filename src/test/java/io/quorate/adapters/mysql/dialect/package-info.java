@NullMarked
package io.quorate.adapters.mysql.dialect;

import org.jspecify.annotations.NullMarked;
