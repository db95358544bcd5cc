@NullMarked
package io.quorate.control.act.operations.pseudogtid;

import org.jspecify.annotations.NullMarked;
