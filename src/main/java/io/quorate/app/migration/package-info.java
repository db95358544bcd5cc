/** Reads the state of orchestrator or ham4db without changing it. Start with {@code StartupImport}. */
@NullMarked
package io.quorate.app.migration;

import org.jspecify.annotations.NullMarked;
