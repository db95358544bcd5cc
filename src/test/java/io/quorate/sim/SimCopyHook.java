package io.quorate.sim;

import io.quorate.adapters.hooks.DataCopy;
import io.quorate.config.hooks.HookDefinition;
import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.HookKeys;
import io.quorate.sim.server.SimCloning;
import io.quorate.sim.server.SimServer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Stands in for a hook in {@code CopyProcesses}. */
final class SimCopyHook {

    /** The hook keeps its state on the target's host. */
    private record FinishedCopy(SimServer target, String uid) {}

    private final Simulation sim;
    private final Set<FinishedCopy> finishedCopies = new HashSet<>();

    private SimCopyHook(Simulation sim) {
        this.sim = sim;
        sim.configure(HookKeys.COPY_PROCESSES, List.of(HookDefinition.ofPlainString("copy")));
    }

    /**
     * Installs a model of {@code copy-mariadb}, which transfers a backup and then checks the target before it deletes.
     *
     * @param duringTransfer is called with the target
     */
    static void installShipped(Simulation sim, Duration transferTime, Consumer<SimServer> duringTransfer) {
        SimCopyHook hook = new SimCopyHook(sim);
        hook.install(copy -> {
            SimServer target = sim.network().server(copy.target());
            SimServer donor = sim.network().server(copy.donor());
            long startNanos = sim.clock().nanoTime();
            sim.sleep(transferTime.dividedBy(2));
            duringTransfer.accept(target);
            sim.sleep(transferTime.dividedBy(2));
            boolean hasDonorCrashed = sim.faults().outages(donor).stream()
                    .anyMatch(period -> period.outage.needsRestart() && period.endNanos >= startNanos);
            boolean hasBackup = target.isUp() && donor.isUp() && !hasDonorCrashed && !donor.isUnableToCommit();
            return hasBackup && isAsPermitted(target, copy) && hook.replaceData(copy);
        });
    }

    /** Installs a hook that deletes at once and checks nothing, so that only Quorate protects the target. */
    static void installTrusting(Simulation sim) {
        SimCopyHook hook = new SimCopyHook(sim);
        hook.install(hook::replaceData);
    }

    /** Installs a hook that is slow enough for probes to see the restored server both without and with its GTIDs. */
    static void installSlow(Simulation sim, Duration pause) {
        new SimCopyHook(sim).install(copy -> {
            Runnable setGtids = SimCloning.restoreWithoutGtids(
                    sim.network().server(copy.target()), sim.network().server(copy.donor()));
            sim.sleep(pause);
            setGtids.run();
            sim.sleep(pause);
            return true;
        });
    }

    private void install(Predicate<DataCopy> copier) {
        sim.hooks().set(HookPoint.COPY, Duration.ZERO, values -> {
            DataCopy copy = (DataCopy) values;
            SimServer target = sim.network().server(copy.target());
            return finishedCopies.contains(new FinishedCopy(target, copy.uid())) || copier.test(copy);
        });
    }

    private static boolean isAsPermitted(SimServer target, DataCopy copy) {
        return target.serverId() == copy.targetServerId()
                && target.executed().toLine().equals(copy.targetGtids())
                && target.isReadOnly()
                && target.connectedReplicas().isEmpty()
                && !target.isReplicating()
                && target.secondSource().isEmpty();
    }

    private boolean replaceData(DataCopy copy) {
        SimServer target = sim.network().server(copy.target());
        SimServer donor = sim.network().server(copy.donor());
        if (!target.isUp() || !donor.isUp()) {
            return false;
        }
        SimCloning.restore(target, donor);
        finishedCopies.add(new FinishedCopy(target, copy.uid()));
        return true;
    }
}
