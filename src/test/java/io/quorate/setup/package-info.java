@NullMarked
package io.quorate.setup;

import org.jspecify.annotations.NullMarked;
