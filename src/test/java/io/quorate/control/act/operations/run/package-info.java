@NullMarked
package io.quorate.control.act.operations.run;

import org.jspecify.annotations.NullMarked;
