package io.quorate.sim.server;

import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.base.concurrent.Tasks;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Three servers of one flavor, simulated or real, and the faults that {@link ServerContract} needs. Servers are
 * numbered from 0.
 */
interface ContractServerFixture extends AutoCloseable {

    int SERVER_COUNT = 3;

    Flavor flavor();

    /** Provides the servers' clock, which is simulated or real. */
    Tasks tasks();

    /** Runs blocking work in the background. */
    <T> CompletableFuture<T> fork(Supplier<T> work);

    ServerGateways gateways();

    InstanceKey key(int server);

    /** Resets every server so that it is running, empty and writable, with default settings and no source. */
    void reset();

    /** Starts replication with GTID positioning. */
    void replicate(int replica, int source);

    /** Sends an insert from an application account, and returns without waiting for the reply. */
    Supplier<Write.State> insert(int server, long row);

    /** The rows that a client sees. */
    Set<Long> rows(int server);

    /** Call before {@link #replicate}, which derives the heartbeat period from the timeout. */
    void setNetTimeout(int server, Duration timeout);

    void disableGtidStrictMode(int server);

    void kill(int server);

    /** Restarts a killed server with {@code read_only} off. Its replication threads start too. */
    void start(int server);

    void hang(int server);

    void resume(int server);

    @Override
    void close();
}
