@NullMarked
package io.quorate.adapters.mysql.resolve;

import org.jspecify.annotations.NullMarked;
