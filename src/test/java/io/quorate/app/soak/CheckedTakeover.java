package io.quorate.app.soak;

import static io.quorate.app.soak.SoakEnvironment.require;

import io.quorate.app.soak.Application.Acknowledgement;
import io.quorate.demo.sandbox.LosslessSemiSync;
import io.quorate.demo.sandbox.SandboxServer;
import java.util.List;

/** Runs a planned takeover in a healthy cluster and checks the result. No replication mode may lose a row. */
final class CheckedTakeover {

    private CheckedTakeover() {}

    static void run(SoakEnvironment environment, RoundSetup setup, SandboxServer target) {
        SandboxServer oldPrimary = environment.primary();
        boolean usesSemiSync =
                LosslessSemiSync.isAvailable(oldPrimary.distribution()) && LosslessSemiSync.isSourceEnabled(oldPrimary);
        environment.awaitCaughtUp(List.of(target));
        environment.awaitHealthyWithPrimary(oldPrimary);
        long startedAt = System.nanoTime();
        environment
                .nodes()
                .command("graceful-master-takeover-auto/" + SoakNodes.hostAndPortPath(oldPrimary.key()) + "/"
                        + SoakNodes.hostAndPortPath(target.key()));
        environment.awaitHealthyWithPrimary(target);
        for (SandboxServer replica : environment.replicas()) {
            require(replica.reportsReadOnly(), replica + " is writable after the takeover to " + target);
            setup.requireReplicatesFrom(replica, target);
        }
        require(Channel.all(target).isEmpty(), "the new primary " + target + " still has a channel");
        require(
                !usesSemiSync || LosslessSemiSync.isSourceEnabled(target),
                "semi-sync is off on the new primary " + target);
        DataChecks.requireEqualTables(environment, target, environment.replicas());
        List<Acknowledgement> rows = environment.application().acknowledgedSince(startedAt);
        DataChecks.requireNone(Application.rowsMissingOn(rows, target), "acknowledged rows were lost in a takeover");
        DataChecks.requireNone(
                DataChecks.acknowledgedByReplacedPrimaries(rows, List.of(oldPrimary, target)),
                "rows were acknowledged by a server other than the current primary during a takeover");
    }
}
