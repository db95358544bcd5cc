@NullMarked
package io.quorate.adapters.mysql.probe;

import org.jspecify.annotations.NullMarked;
