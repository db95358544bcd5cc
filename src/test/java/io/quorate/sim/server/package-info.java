/**
 * A deterministic model of MySQL 8 and MariaDB servers with GTIDs, their clients and their network, behind the real
 * {@link io.quorate.adapters.mysql.ServerGateway}. Start with {@link io.quorate.sim.server.SimNetwork}.
 *
 * <p>{@code ServerContract} runs the same tests on this model and on real servers. Add a test there for each behavior
 * that you add here.
 *
 * <p>Nothing in this package is thread-safe, because the simulation runs one thread at a time.
 */
@NullMarked
package io.quorate.sim.server;

import org.jspecify.annotations.NullMarked;
