@NullMarked
package io.quorate.health.alerts.plan;

import org.jspecify.annotations.NullMarked;
