package io.quorate.control.act.operations.run;

import io.quorate.adapters.mysql.ServerCapabilities;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.executor.BinlogPurge;
import io.quorate.control.act.operations.executor.ServerConnections;
import io.quorate.control.act.operations.plan.BinlogStep;
import io.quorate.control.act.operations.plan.ChannelStep;
import io.quorate.control.act.operations.plan.ClientStep;
import io.quorate.control.act.operations.plan.CloneStep;
import io.quorate.control.act.operations.plan.PasswordStep;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Privileges;
import io.quorate.model.ServerGrant;
import io.quorate.model.Topology;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds a step that a server would reject, so that a dry run can refuse its plan. A real run needs no such forecast,
 * because it gets the server's own answer. Queries the servers and blocks.
 */
final class DryRunChecks {

    private static final List<Class<? extends Step>> REPLICATION_STEPS = List.of(
            Step.StopReplication.class,
            Step.StartReplication.class,
            Step.RunUntil.class,
            Step.ChangeSource.class,
            Step.CopyAccount.class,
            Step.DetachSource.class,
            ChannelStep.SetDelay.class,
            PasswordStep.Store.class,
            ChannelStep.RenewAccount.class);

    private static final List<Class<? extends Step>> RELOAD_STEPS = List.of(
            Step.ResetReplication.class,
            ChannelStep.ReplaceChannels.class,
            BinlogStep.FlushBinaryLogs.class,
            BinlogStep.RemoveErrantGtids.class);

    private final Topology topology;
    private final ServerConnections connections;
    private final Map<InstanceKey, Optional<ServerCapabilities>> capabilities = new HashMap<>();

    DryRunChecks(Topology topology, ServerConnections connections) {
        this.topology = topology;
        this.connections = connections;
    }

    Optional<Refusal> refusal(Plan plan) {
        for (Step step : plan.steps()) {
            InstanceKey key = step instanceof CloneStep.PrepareCloneDonor prepare ? prepare.donor() : step.key();
            // A plan includes an unreachable server only for steps that may fail.
            Optional<Instance> server = topology.reachableInstance(key);
            try {
                Optional<Refusal> refusal = server.isPresent() ? check(step, server.get()) : Optional.empty();
                if (refusal.isPresent()) {
                    return refusal;
                }
            } catch (ServerException e) {
                return Optional.of(new Refusal(
                        RefusalCode.UNREACHABLE,
                        "the plan cannot be checked on " + key + ": " + e.getMessage(),
                        "check that server, then retry"));
            }
        }
        return Optional.empty();
    }

    private Optional<Refusal> check(Step step, Instance server) throws ServerException {
        InstanceKey key = server.key();
        if (!capabilities.containsKey(key)) {
            capabilities.put(key, connections.to(key).clients().readCapabilities());
        }
        ServerCapabilities found =
                capabilities.getOrDefault(key, Optional.empty()).orElse(null);
        if (found == null) {
            return Optional.empty();
        }
        Optional<String> privilege =
                needOf(step).flatMap(need -> Privileges.missingFor(need, found.grants(), server.version()));
        if (privilege.isPresent()) {
            return refuse(
                    "the topology account lacks " + privilege.get() + " on " + key,
                    "GRANT " + privilege.get() + " ON *.* to that account");
        }
        if (step instanceof BinlogStep.PurgeBinaryLogs purge) {
            return BinlogPurge.mayPurge(connections.to(key).binaryLogs(), purge)
                    .objection()
                    .flatMap(reason ->
                            refuse(key + ": " + reason, "name an existing file, and check what reads the logs"));
        }
        if (step instanceof ClientStep.KillQuery kill && !found.connectionIds().contains(kill.connectionId())) {
            return refuse(key + " has no connection " + kill.connectionId(), "take the ID from SHOW PROCESSLIST");
        }
        return missingPlugin(step, key, found);
    }

    private static Optional<Refusal> missingPlugin(Step step, InstanceKey key, ServerCapabilities found) {
        if (step instanceof Step.SetSemiSync set && set.enabled()) {
            boolean isSource = set.side() == Step.SetSemiSync.Side.SOURCE;
            return (isSource ? found.hasSemiSyncSource() : found.hasSemiSyncReplica())
                    ? Optional.empty()
                    : refuse(
                            key + " has not loaded the semi-sync " + (isSource ? "source" : "replica") + " plugin",
                            "load it with INSTALL PLUGIN");
        }
        boolean clones = step instanceof CloneStep.PrepareCloneDonor || step instanceof CloneStep.CloneInstance;
        return clones && !found.hasClonePlugin() && !Privileges.includes(found.grants(), ServerGrant.CLONE_PLUGIN)
                ? refuse(
                        key + " has not loaded the clone plugin, and the topology account cannot install it",
                        "INSTALL PLUGIN clone SONAME 'mysql_clone.so' there, or " + ServerGrant.CLONE_PLUGIN.advice())
                : Optional.empty();
    }

    private static Optional<ServerGrant> needOf(Step step) {
        if (REPLICATION_STEPS.contains(step.getClass())) {
            return Optional.of(ServerGrant.REPLICATION);
        } else if (RELOAD_STEPS.contains(step.getClass())) {
            return Optional.of(ServerGrant.RELOAD);
        } else if (step instanceof Step.SetReadOnly) {
            return Optional.of(ServerGrant.READ_ONLY);
        } else if (step instanceof Step.SetSemiSync set) {
            return Optional.of(
                    set.side() == Step.SetSemiSync.Side.SOURCE
                            ? ServerGrant.SEMI_SYNC_SOURCE
                            : ServerGrant.SEMI_SYNC_REPLICA);
        } else if (step instanceof BinlogStep.PurgeBinaryLogs) {
            return Optional.of(ServerGrant.PURGE);
        } else if (step instanceof ClientStep.KillQuery) {
            return Optional.of(ServerGrant.KILL);
        } else if (step instanceof CloneStep.PrepareCloneDonor) {
            return Optional.of(ServerGrant.CLONE_DONOR);
        }
        return step instanceof CloneStep.CloneInstance ? Optional.of(ServerGrant.CLONE_RECIPIENT) : Optional.empty();
    }

    private static Optional<Refusal> refuse(String reason, String remedy) {
        return Optional.of(new Refusal(RefusalCode.WRONG_STATE, reason, remedy));
    }
}
