@NullMarked
package io.quorate.operations.pseudogtid;

import org.jspecify.annotations.NullMarked;
