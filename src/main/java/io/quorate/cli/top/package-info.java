/**
 * {@code quorate-client top}: a live, read-only view of the fleet over API v2.
 *
 * <p>Only this package uses Lanterna, which the launcher puts on the class path for this command alone. The views are
 * functions from a snapshot to lines.
 *
 * <p>Read {@link io.quorate.cli.top.Top} first.
 */
@NullMarked
package io.quorate.cli.top;

import org.jspecify.annotations.NullMarked;
