@NullMarked
package io.quorate.app.warmup;

import org.jspecify.annotations.NullMarked;
