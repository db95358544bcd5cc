/**
 * Publishing the heads of clusters: what the group's own key-value store says of them is brought up to date by the node
 * that leads, and carried from there into the stores outside.
 *
 * <p>Decides nothing about servers. Nothing here may hold up a recovery: all of it follows what the log has agreed on.
 *
 * <p>Read {@link io.quorate.app.publishing.HeadPublishing} first, then {@code docs/recovery/service-discovery.md}.
 */
@NullMarked
package io.quorate.app.publishing;

import org.jspecify.annotations.NullMarked;
