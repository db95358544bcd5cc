/**
 * Probes servers. Each server has a {@link io.quorate.control.observe.probing.Prober} actor, which the
 * {@link io.quorate.control.observe.probing.ProberManager} starts and stops. Every server gets a full probe once per
 * poll interval. A server with replicas is also pinged, up to several times a second.
 *
 * <p>This package draws no conclusions: a failed probe is reported as an observation, like a successful one.
 *
 * <p>Start with {@link io.quorate.control.observe.probing.Prober}.
 */
@NullMarked
package io.quorate.control.observe.probing;

import org.jspecify.annotations.NullMarked;
