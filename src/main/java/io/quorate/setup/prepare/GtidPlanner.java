package io.quorate.setup.prepare;

import io.quorate.model.SemiSync;
import io.quorate.model.SettingRule;
import io.quorate.setup.prepare.PreparationPlan.Remedy;
import io.quorate.setup.prepare.Server.Channel;
import java.util.List;

/**
 * Plans GTIDs. {@code gtid_mode} changes one step at a time, and every server of a cluster completes a step before any
 * begins the next. Source: MySQL manual, "Enabling GTID Transactions Online".
 */
final class GtidPlanner {

    static final List<SettingRule> RULES = List.of(SettingRule.ENFORCE_GTID_CONSISTENCY, SettingRule.GTID_MODE);

    private static final List<String> MODES = List.of("OFF", "OFF_PERMISSIVE", "ON_PERMISSIVE", "ON");

    private final Goal goal;
    private final Fleet fleet;
    private final PreparationPlan plan;

    GtidPlanner(Goal goal, Fleet fleet, PreparationPlan plan) {
        this.goal = goal;
        this.fleet = fleet;
        this.plan = plan;
    }

    void plan() {
        fleet.clusters().forEach(this::planCluster);
    }

    private static boolean lacksGtidMode(Server server) {
        return SettingRule.GTID_MODE
                .wrongValue(server.settings(), server.version())
                .isPresent();
    }

    private static boolean lacksGtids(Server server) {
        return lacksGtidMode(server) || !server.channels().stream().allMatch(Channel::usesGtids);
    }

    private void planCluster(List<Server> cluster) {
        List<Server> lacking = cluster.stream().filter(GtidPlanner::lacksGtids).toList();
        Server root = cluster.get(0);
        cluster.stream().filter(server -> !lacksGtidMode(server)).forEach(this::addOptions);
        if (lacking.isEmpty() || (goal.gtids() == Goal.Gtids.LEAVE && !goal.replicates())) {
            return;
        }
        if (!fleet.isInUse(root) && !root.canPersist()) {
            plan.lackOption(root, "gtid_mode", "gtid_mode = ON");
            addOptions(root);
        } else if (fleet.isInUse(root) && goal.gtids() != Goal.Gtids.ENABLE) {
            lacking.forEach(server -> plan.lack(
                    server, Remedy.OPERATOR, "GTIDs: read docs/reference/prepare.md#gtids, then add --enable-gtids"));
        } else {
            lacking.forEach(server -> plan.lack(server, Remedy.STEPS, "GTIDs"));
            cluster.forEach(server -> refuseUnsafe(server, cluster.stream().anyMatch(GtidPlanner::lacksGtidMode)));
            planModes(cluster);
            cluster.forEach(this::addOptions);
            cluster.forEach(this::planPositioning);
        }
    }

    private void addOptions(Server server) {
        if (!server.version().isMariaDb()) {
            RULES.forEach(rule -> plan.option(server, rule.variable(), rule.wantedValue()));
        }
    }

    private void refuseUnsafe(Server server, boolean changesMode) {
        String prefix = "GTIDs cannot be enabled, because " + server.key();
        if (changesMode && fleet.hasUnnamedReplicas(server)) {
            plan.refusals.add(
                    prefix + " has a replica that was not named, and would stop; name every server of the cluster");
        }
        for (Channel channel : server.channels()) {
            if (fleet.sourceOf(server, channel).isEmpty()) {
                plan.refusals.add(prefix + " replicates from " + channel.source() + "; name that server too");
            } else if (!channel.isRunning()) {
                plan.refusals.add(prefix + " does not replicate; start its replication first");
            } else if (!channel.isRestartable()) {
                plan.refusals.add(
                        prefix + " has no replication password in mysql.slave_master_info, and might not reconnect;"
                                + " store it with CHANGE REPLICATION SOURCE TO, and set master_info_repository = TABLE on MySQL 5.7");
            } else if (!channel.usesGtids()
                    && isNeededForCommits(
                            server, fleet.sourceOf(server, channel).orElseThrow())) {
                plan.refusals.add(prefix + " would have to reconnect, and its source would wait for its semi-sync"
                        + " acknowledgements meanwhile; enable semi-sync on another replica first");
            } else if (!channel.usesGtids()) {
                Server source = fleet.sourceOf(server, channel).orElseThrow();
                if (server.version().isMariaDb() != source.version().isMariaDb()) {
                    plan.refusals.add(prefix + " and its source have different kinds of GTIDs; use one flavor");
                }
                plan.preconditions.add(new PreparationStep.CompareGtids(server.key(), channel.name(), source.key()));
            }
        }
    }

    private boolean isNeededForCommits(Server replica, Server source) {
        SemiSync semiSync = source.probe().semiSync();
        // A source counts a replica for some time after it has left, and a disabled replica until it reconnects.
        long others = fleet.replicasOf(source).stream()
                .filter(server -> !server.equals(replica))
                .map(server -> server.probe().semiSync())
                .filter(other -> other.replicaEnabled() && other.replicaActive())
                .count();
        return semiSync.sourceEnabled()
                && replica.probe().semiSync().mayAcknowledge()
                && others < semiSync.waitForReplicas();
    }

    private void planModes(List<Server> cluster) {
        List<Server> lacking =
                cluster.stream().filter(GtidPlanner::lacksGtidMode).toList();
        if (lacking.isEmpty()) {
            return;
        }
        lacking.forEach(server -> set(server, "enforce_gtid_consistency", "ON"));
        for (String mode : MODES.subList(1, MODES.size())) {
            if (mode.equals("ON")) {
                cluster.forEach(server -> plan.steps.add(new PreparationStep.AwaitGtidTransactions(server.key())));
                cluster.forEach(server -> server.channels().forEach(channel -> awaitSource(server, channel)));
            }
            lacking.stream()
                    .filter(server -> MODES.indexOf(server.value("gtid_mode")) < MODES.indexOf(mode))
                    .forEach(server -> set(server, "gtid_mode", mode));
        }
        lacking.stream()
                .filter(server -> !server.canPersist())
                .forEach(server -> plan.lack(server, Remedy.OPTION_FILE, "gtid_mode = ON after a restart"));
    }

    private void set(Server server, String variable, String value) {
        plan.run(server, "SET " + (server.canPersist() ? "PERSIST " : "GLOBAL ") + variable + " = " + value);
    }

    /** One replica at a time, so that the others keep acknowledging the commits of a semi-sync primary. */
    private void planPositioning(Server replica) {
        for (Channel channel : replica.channels()) {
            if (!channel.usesGtids()) {
                fleet.sourceOf(replica, channel)
                        .ifPresent(source -> plan.steps.add(GtidSwitch.step(replica, channel, source.key())));
            }
        }
    }

    private void awaitSource(Server replica, Channel channel) {
        fleet.sourceOf(replica, channel)
                .ifPresent(source ->
                        plan.steps.add(new PreparationStep.AwaitSource(replica.key(), channel.name(), source.key())));
    }
}
