/**
 * Maps the {@link io.quorate.config.Configuration} to the settings of other packages. Each class is named {@code To}
 * plus the component that it configures.
 *
 * <p>These classes contain no defaults and no validation. The defaults are declared in {@code io.quorate.settings}, and
 * validation happens when the files are read.
 *
 * <p>Read {@link io.quorate.config.mapping.ProbeSettingsMapper} first.
 */
@NullMarked
package io.quorate.config.mapping;

import org.jspecify.annotations.NullMarked;
