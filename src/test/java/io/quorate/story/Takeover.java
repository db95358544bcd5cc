package io.quorate.story;

import static io.quorate.story.Scene.require;

import io.quorate.sandbox.Lossless;
import io.quorate.sandbox.SandboxServer;
import io.quorate.story.Application.Acknowledgement;
import java.util.List;

/** A planned takeover in a healthy cluster, with its checks. In every replication mode it must lose nothing. */
final class Takeover {

    private Takeover() {}

    static void play(Scene scene, RoundSetup setup, SandboxServer target) {
        SandboxServer old = scene.primary();
        boolean usesSemiSync = Lossless.isAvailable(old.distribution()) && Lossless.isAwaited(old);
        scene.awaitCaughtUp(List.of(target));
        scene.settle(old);
        long began = System.nanoTime();
        scene.watchers()
                .command("graceful-master-takeover-auto/" + Watchers.path(old.key()) + "/"
                        + Watchers.path(target.key()));
        scene.settle(target);
        for (SandboxServer replica : scene.replicas()) {
            require(replica.isSeenReadOnly(), replica + " is writable after the takeover to " + target);
            setup.requireFollows(replica, target);
        }
        require(Channel.all(target).isEmpty(), "the new primary " + target + " still has a channel");
        require(!usesSemiSync || Lossless.isAwaited(target), "semi-sync is off on the new primary " + target);
        DataChecks.requireEqualTables(scene, target, scene.replicas());
        List<Acknowledgement> rows = scene.application().since(began);
        DataChecks.requireNone(Application.missing(rows, target), "acknowledged rows are lost in a takeover");
        DataChecks.requireNone(
                DataChecks.byReplacedPrimaries(rows, List.of(old, target)),
                "rows were acknowledged by a second server in a takeover");
    }
}
