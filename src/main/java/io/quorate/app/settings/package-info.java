/**
 * Maps the {@link io.quorate.config.Configuration} to the settings of other packages.
 *
 * <p>These classes contain no defaults and no validation. The defaults are declared in {@code io.quorate.config.keys}, and
 * validation happens when the files are read.
 *
 * <p>Read {@link io.quorate.app.settings.ProbeSettingsMapper} first.
 */
@NullMarked
package io.quorate.app.settings;

import org.jspecify.annotations.NullMarked;
