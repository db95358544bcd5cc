@NullMarked
package io.quorate.findings;

import org.jspecify.annotations.NullMarked;
