package io.quorate.control.observe.readmodel;

import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.statemachine.ReplicatedState;
import java.time.Instant;
import java.util.function.Consumer;

/** Read access to this node's view. All methods are thread-safe and non-blocking. */
public interface ReadModel {

    /**
     * The newest view. It includes every replicated change that this node applied before the call, so a client reads
     * its own writes.
     */
    FleetView view();

    /**
     * A view for looking up servers and clusters by name. Its replicated state may be older than that of
     * {@link #view()}, which is rebuilt after every change.
     */
    FleetView lookupView();

    ReplicatedState state();

    Leadership leadership();

    /** Whether so many primaries have just failed, or so many recoveries have just begun, that other work should wait. */
    boolean isLargeOutage(Instant now);

    /** This node's identity and health. */
    NodeFacts node();

    /** Timings of recent probes. */
    ProbeSamples probes();

    LagHistory lagHistory();

    ProxyStatuses proxies();

    /**
     * Calls the listener for each later event, on the thread that causes the event. The listener must be quick and must
     * not throw.
     */
    Subscription subscribe(Consumer<FleetEvent> listener);

    interface Subscription extends AutoCloseable {
        @Override
        void close();
    }
}
