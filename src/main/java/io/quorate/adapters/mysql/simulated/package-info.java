/**
 * In-memory MySQL servers for Quorate's warm-up failover. They speak the client protocol, so the real driver and
 * gateways run, but they open no socket and resolve no name. They model only what the failover of an idle primary
 * needs.
 *
 * <p>Read {@link io.quorate.adapters.mysql.simulated.SimulatedNetwork} first.
 */
@NullMarked
package io.quorate.adapters.mysql.simulated;

import org.jspecify.annotations.NullMarked;
