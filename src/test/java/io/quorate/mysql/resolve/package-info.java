@NullMarked
package io.quorate.mysql.resolve;

import org.jspecify.annotations.NullMarked;
