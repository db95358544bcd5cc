package io.quorate.soak;

import static io.quorate.soak.SoakEnvironment.require;

import io.quorate.sandbox.LosslessSemiSync;
import io.quorate.sandbox.SandboxServer;
import io.quorate.soak.Application.Acknowledgement;
import java.util.List;

/** A planned takeover in a healthy cluster, with its checks. In every replication mode it must lose nothing. */
final class Takeover {

    private Takeover() {}

    static void play(SoakEnvironment environment, RoundSetup setup, SandboxServer target) {
        SandboxServer old = environment.primary();
        boolean usesSemiSync =
                LosslessSemiSync.isAvailable(old.distribution()) && LosslessSemiSync.isSourceEnabled(old);
        environment.awaitCaughtUp(List.of(target));
        environment.settle(old);
        long startedAt = System.nanoTime();
        environment
                .nodes()
                .command("graceful-master-takeover-auto/" + SoakNodes.path(old.key()) + "/"
                        + SoakNodes.path(target.key()));
        environment.settle(target);
        for (SandboxServer replica : environment.replicas()) {
            require(replica.isSeenReadOnly(), replica + " is writable after the takeover to " + target);
            setup.requireFollows(replica, target);
        }
        require(Channel.all(target).isEmpty(), "the new primary " + target + " still has a channel");
        require(
                !usesSemiSync || LosslessSemiSync.isSourceEnabled(target),
                "semi-sync is off on the new primary " + target);
        DataChecks.requireEqualTables(environment, target, environment.replicas());
        List<Acknowledgement> rows = environment.application().acknowledgedSince(startedAt);
        DataChecks.requireNone(Application.missing(rows, target), "acknowledged rows are lost in a takeover");
        DataChecks.requireNone(
                DataChecks.byReplacedPrimaries(rows, List.of(old, target)),
                "rows were acknowledged by a second server in a takeover");
    }
}
