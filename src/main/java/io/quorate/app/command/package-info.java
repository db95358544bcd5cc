/** The subcommands of {@code quorate}. */
@NullMarked
package io.quorate.app.command;

import org.jspecify.annotations.NullMarked;
