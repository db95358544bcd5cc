package io.quorate.demo;

import io.quorate.consensus.statemachine.tags.TagText;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.Acknowledgers;
import io.quorate.model.InstanceKey;
import io.quorate.model.ServerGrant;
import java.util.stream.Collectors;

/** Prepares the demo's servers as {@code docs/durability.md} advises. Quorate sets up semi-sync on them. */
final class DemoServers {

    private DemoServers() {}

    static SandboxTopology start(Sandbox sandbox, ServerDistribution distribution, int replicaCount) {
        SandboxTopology servers = sandbox.topology(distribution)
                .primary(spec -> spec.with("read-only=ON"))
                .replicas(replicaCount)
                .start();
        servers.primary()
                .execute(
                        "SET GLOBAL read_only = OFF",
                        ServerGrant.SEMI_SYNC_PLUGINS.advice() + " TO quorate@'%'",
                        ServerGrant.WRITE_PROBE.advice() + " TO quorate@'%'");
        return servers;
    }

    /**
     * Waits until every commit of the primary needs an acknowledgement, and a spare replica acknowledges too. Returns
     * the names of the acknowledging replicas, joined by "or".
     */
    static String awaitLossless(DemoNodes nodes, SandboxServer primary) throws InterruptedException {
        String path = "api/v2/instances/" + primary.key() + "/tags/" + Acknowledgers.TAG;
        Acknowledgers acknowledgers = DemoNodes.await(
                "semi-sync was not set up on " + primary.key(),
                () -> nodes.awaitLeader()
                        .get(path)
                        .flatMap(tag -> TagText.parse(
                                Acknowledgers.TAG, tag.path("value").asText()))
                        .map(Acknowledgers.class::cast)
                        .filter(stored ->
                                stored.isGuaranteed() && stored.servers().size() > stored.count()));
        return acknowledgers.servers().stream().map(InstanceKey::toString).collect(Collectors.joining(" or "));
    }
}
