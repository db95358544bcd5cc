@NullMarked
package io.quorate.alerts.plan;

import org.jspecify.annotations.NullMarked;
