package io.quorate.setup.prepare;

import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import io.quorate.model.health.Condition;
import io.quorate.model.health.ServerVerdict;
import io.quorate.model.health.Use;
import io.quorate.setup.prepare.PreparationPlan.Remedy;
import io.quorate.setup.prepare.Server.Channel;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Judges the servers with the verdicts of a node, so that a broken cluster never counts as prepared. */
record HealthCheck(Fleet fleet) {

    /** The plan lists these as lacks, with their remedy. */
    private static final Set<Condition> LACKED_SETTINGS = Set.of(
            Condition.NO_BINARY_LOG, Condition.NO_REPLICA_UPDATES, Condition.SKIPS_ERRORS, Condition.OFFLINE_MODE);

    void report(PreparationPlan plan) {
        Topology topology = fleet.topology();
        for (Server server : fleet.servers()) {
            if (server.probe().semiSync().hasTooFewReplicas()
                    && server.isWritable()
                    && fleet.rootOf(server).equals(server)) {
                plan.lack(server, Remedy.OPERATOR, "semi-sync replicas: its commits wait until enough are connected");
            }
            if (!server.channels().isEmpty() && !plan.joining.contains(server.key())) {
                reportReplica(
                        server, ServerVerdict.of(topology.member(server.key()).orElseThrow(), topology), plan);
            }
        }
    }

    private static void reportReplica(Server server, ServerVerdict verdict, PreparationPlan plan) {
        // The verdict covers only the first channel.
        server.channels().stream()
                .filter(channel -> !channel.isRunning())
                .forEach(channel -> plan.lack(
                        server,
                        Remedy.OPERATOR,
                        "running replication from " + channel.source()
                                + ": see its replica status, then start or remove the channel"));
        for (ServerVerdict.Reason reason : verdict.reasons(Use.FAILOVER)) {
            if (reason.condition() == Condition.GAP || reason.condition() == Condition.PURGED_GAP) {
                plan.lack(server, Remedy.OPERATOR, "complete data: " + reason.text());
            } else if (!LACKED_SETTINGS.contains(reason.condition())) {
                plan.notes.add(reason.about(server.key()) + ". A failover avoids this server.");
            }
        }
    }

    /** What worked before the plan was applied, and no longer does; and any server that became writable unplanned. */
    List<String> regressionsSince(Fleet before, PreparationPlan applied) {
        List<String> problems = new ArrayList<>();
        for (Server earlier : before.servers()) {
            InstanceKey key = earlier.key();
            Server server = fleet.server(key);
            boolean isDemoted = applied.joining.contains(key)
                    || applied.steps.contains(new PreparationStep.SetReplicaReadOnly(key));
            if (earlier.acceptsWrites() && !server.acceptsWrites() && !isDemoted) {
                problems.add(
                        key
                                + " no longer accepts writes; check its read_only, offline_mode and semi-sync replicas, and whether another server has replaced it");
            }
            if (!earlier.isWritable()
                    && server.isWritable()
                    && !applied.steps.contains(new PreparationStep.SetPrimaryWritable(key))) {
                problems.add(key + " has become writable meanwhile; check that the cluster has only one primary");
            }
            for (Channel channel : earlier.channels()) {
                if (channel.isRunning()
                        && server.channels().stream()
                                .noneMatch(now -> now.name().equals(channel.name()) && now.isRunning())) {
                    problems.add(key + " no longer replicates from " + channel.source() + "; see its replica status");
                }
            }
        }
        return problems;
    }

    /** Running threads prove little: an applier can be blocked, and a connection can be dead. */
    List<PreparationStep> progressChecks() {
        List<PreparationStep> steps = new ArrayList<>();
        for (Server server : fleet.servers()) {
            server.channels().stream()
                    .filter(Channel::isRunning)
                    .forEach(channel -> fleet.sourceOf(server, channel)
                            .ifPresent(source -> steps.add(
                                    new PreparationStep.AwaitProgress(server.key(), channel.name(), source.key()))));
        }
        return steps;
    }
}
