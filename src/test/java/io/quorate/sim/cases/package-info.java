/**
 * Simulated versions of those real-server tests in {@code io.quorate.app} that test only Quorate's
 * own decisions. {@code FooTest} corresponds to {@code FooIT}, and both use the same test method names. Before
 * you tag a real-server test {@code long}, put a deliberate bug into the decision that it tests, and check
 * that the simulated version fails.
 */
package io.quorate.sim.cases;
