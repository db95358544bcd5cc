/**
 * Simulated MySQL servers on loopback addresses, for benchmarks and tests of large fleets. Start with
 * {@code SimulatedFleet}.
 */
@NullMarked
package io.quorate.bench.fleet;

import org.jspecify.annotations.NullMarked;
