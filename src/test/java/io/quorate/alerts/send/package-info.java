@NullMarked
package io.quorate.alerts.send;

import org.jspecify.annotations.NullMarked;
