/**
 * Computes the findings that the web UI, the client, JMX, the metrics and the alerts show. The classes named
 * {@code *Rules} are pure functions. {@link io.quorate.health.findings.LiveFindings} feeds them from the read model.
 */
@NullMarked
package io.quorate.health.findings;

import org.jspecify.annotations.NullMarked;
