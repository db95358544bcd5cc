@NullMarked
package io.quorate.timeline;

import org.jspecify.annotations.NullMarked;
