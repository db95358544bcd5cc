@NullMarked
package io.quorate.recovery.run.actor;

import org.jspecify.annotations.NullMarked;
