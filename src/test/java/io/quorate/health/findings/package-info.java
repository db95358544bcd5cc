@NullMarked
package io.quorate.health.findings;

import org.jspecify.annotations.NullMarked;
