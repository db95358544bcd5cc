/**
 * Reads the JSON configuration files of orchestrator and its forks. Finds and merges the files, substitutes variables,
 * maps aliases, validates the result and reports all findings at once. Also determines what a reload would change.
 *
 * <p>The application wiring uses this package to build the settings that the other packages receive.
 *
 * <p>Read {@link io.quorate.config.ConfigurationLoader} first.
 */
@NullMarked
package io.quorate.config;

import org.jspecify.annotations.NullMarked;
