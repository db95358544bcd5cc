@NullMarked
package io.quorate.health.timeline;

import org.jspecify.annotations.NullMarked;
