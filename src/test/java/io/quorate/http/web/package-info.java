/**
 * Tests the web UI in headless Chromium, against a real HTTP server whose read model the tests fill with sample data.
 *
 * <p>Only {@code OperatorJourneyIT} and {@code TopologyActionsIT} start MySQL servers.
 *
 * <p>Read {@link io.quorate.http.web.FleetPageIT} first.
 */
@NullMarked
package io.quorate.http.web;

import org.jspecify.annotations.NullMarked;
