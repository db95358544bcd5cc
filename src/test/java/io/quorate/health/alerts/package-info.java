@NullMarked
package io.quorate.health.alerts;

import org.jspecify.annotations.NullMarked;
