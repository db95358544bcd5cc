/** Hooks as the configuration defines them. {@code io.quorate.adapters.hooks} runs them. */
@NullMarked
package io.quorate.config.hooks;

import org.jspecify.annotations.NullMarked;
