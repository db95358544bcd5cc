@NullMarked
package io.quorate.readiness;

import org.jspecify.annotations.NullMarked;
