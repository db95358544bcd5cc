/**
 * What a node says of recoveries that have not begun: whether each cluster would survive its primary, why a failure is not
 * repaired, and which filters of the configuration find nothing.
 *
 * <p>Decides nothing and asks no server: it puts what this node sees before {@link
 * io.quorate.recovery.plan.outlook.Outlooks}.
 *
 * <p>Read {@link io.quorate.app.foresight.LiveForesight} first, then {@code docs/troubleshooting.md}.
 */
@NullMarked
package io.quorate.app.foresight;

import org.jspecify.annotations.NullMarked;
