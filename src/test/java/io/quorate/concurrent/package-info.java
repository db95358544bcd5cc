@NullMarked
package io.quorate.concurrent;

import org.jspecify.annotations.NullMarked;
