@NullMarked
package io.quorate.health.alerts.send;

import org.jspecify.annotations.NullMarked;
