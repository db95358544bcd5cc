/**
 * Watches the clusters and changes them. Data flows from {@code observe} through {@code diagnose} and {@code act} to
 * {@code route}. Imports do not follow that order: a supervisor, for example, both reads probes and starts recoveries.
 */
@NullMarked
package io.quorate.control;

import org.jspecify.annotations.NullMarked;
