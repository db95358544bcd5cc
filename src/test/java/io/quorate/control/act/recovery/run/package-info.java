@NullMarked
package io.quorate.control.act.recovery.run;

import org.jspecify.annotations.NullMarked;
