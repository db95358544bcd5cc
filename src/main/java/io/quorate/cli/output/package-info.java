/**
 * Terminal text that the commands and the console share: colours, escaping, wrapping and the topology tree. No I/O.
 *
 * <p>Read {@link io.quorate.cli.output.Style} first.
 */
@NullMarked
package io.quorate.cli.output;

import org.jspecify.annotations.NullMarked;
