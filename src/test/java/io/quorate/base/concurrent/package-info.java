@NullMarked
package io.quorate.base.concurrent;

import org.jspecify.annotations.NullMarked;
