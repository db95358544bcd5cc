/** Tells frameworks which driver a Quorate URL needs. Each class is loaded only by its framework. Not for applications. */
@NullMarked
package io.quorate.jdbc.frameworks;

import org.jspecify.annotations.NullMarked;
