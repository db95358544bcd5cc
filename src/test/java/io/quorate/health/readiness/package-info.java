@NullMarked
package io.quorate.health.readiness;

import org.jspecify.annotations.NullMarked;
