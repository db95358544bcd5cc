package io.quorate.app.warmup;

import io.quorate.app.node.Node;
import io.quorate.app.process.ErrorText;
import io.quorate.consensus.statemachine.ReplicatedState;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link FailoverWarmUp} after the first server has been discovered. A real recovery interrupts and postpones
 * the warm-up.
 */
public final class WarmUpSchedule implements Runnable {

    /** Set this system property to {@code false} to disable the warm-up. "Rehearsal" is the warm-up's former name. */
    public static final String ENABLED_PROPERTY = "quorate.rehearsal";

    private static final Logger LOG = LoggerFactory.getLogger(WarmUpSchedule.class);

    /**
     * The number of simulated failovers. The first failover loads the classes. The later failovers trigger JIT
     * compilation. They are skipped once {@code TIME_BUDGET} is used up, which happens on a busy machine.
     */
    private static final int FAILOVERS = 8;

    private static final Duration TIME_BUDGET = Duration.ofSeconds(3);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

    /**
     * From this many servers on, the first probes keep the cores busy while Raft's code is still interpreted. A warm-up
     * at the same time can delay heartbeats until the leader is replaced.
     */
    private static final int LARGE_DISCOVERY = 200;

    private static final int PROBES_PER_SERVER_BEFORE_WARM_UP = 2;

    private final Supplier<ReplicatedState> state;
    private final LongSupplier probeCount;

    WarmUpSchedule(Supplier<ReplicatedState> state, LongSupplier probeCount) {
        this.state = state;
        this.probeCount = probeCount;
    }

    /** Returns immediately. Use only for a node that is alone in its process. */
    public static void start(Node node) {
        if (!"false".equals(System.getProperty(ENABLED_PROPERTY))) {
            node.whenStarted(readModel -> {
                Thread thread = new Thread(
                        new WarmUpSchedule(readModel::state, readModel.probes()::attempts), "failover-warm-up");
                thread.setDaemon(true);
                thread.start();
            });
        }
    }

    @Override
    public void run() {
        do {
            LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
        } while (!tryWarmUp());
    }

    /**
     * Runs the warm-up. Returns false if it must be tried again later, because no server is known yet, a large fleet
     * is being discovered, or a real recovery is running.
     */
    boolean tryWarmUp() {
        long servers = state.get().fleet().known().size();
        boolean isDiscovering =
                servers >= LARGE_DISCOVERY && probeCount.getAsLong() < PROBES_PER_SERVER_BEFORE_WARM_UP * servers;
        if (servers == 0 || isDiscovering || isRecovering()) {
            return false;
        }
        long startNanos = System.nanoTime();
        try {
            FailoverWarmUp.run(FAILOVERS, TIME_BUDGET, this::isRecovering);
            LOG.info(
                    "Recovery code warmed up in {} ms",
                    Duration.ofNanos(System.nanoTime() - startNanos).toMillis());
        } catch (CancellationException cancelledByRecovery) {
            return false;
        } catch (TimeoutException | RuntimeException e) {
            LOG.warn(
                    "Failed to warm up the recovery code; the first failover may take a second longer: {}",
                    ErrorText.of(e));
        }
        return true;
    }

    private boolean isRecovering() {
        return !state.get().recoveries().running().isEmpty();
    }
}
