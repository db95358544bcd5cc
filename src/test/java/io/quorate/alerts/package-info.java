@NullMarked
package io.quorate.alerts;

import org.jspecify.annotations.NullMarked;
