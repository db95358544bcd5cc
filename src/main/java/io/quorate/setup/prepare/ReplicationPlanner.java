package io.quorate.setup.prepare;

import io.quorate.adapters.mysql.ChannelOption;
import io.quorate.adapters.mysql.ReplicationCredentials;
import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.SourceChange;
import io.quorate.adapters.mysql.SourceChange.Positioning;
import io.quorate.adapters.mysql.dialect.Dialect;
import io.quorate.model.Secret;
import io.quorate.setup.prepare.PreparationPlan.Remedy;
import io.quorate.setup.prepare.Server.Channel;
import io.quorate.setup.prepare.Server.Definition.Kind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Plans {@code --replicate}: makes empty servers read-only replicas of the first one, and then makes that writable. */
final class ReplicationPlanner {

    private final Goal goal;
    private final Fleet fleet;
    private final PreparationPlan plan;
    private final Server primary;
    private final List<Server> replicas;

    ReplicationPlanner(Goal goal, Fleet fleet, PreparationPlan plan) {
        this.goal = goal;
        this.fleet = fleet;
        this.plan = plan;
        this.primary = fleet.servers().get(0);
        this.replicas = fleet.servers().subList(1, fleet.servers().size());
    }

    void plan() {
        List<Server> unjoined =
                replicas.stream().filter(replica -> !isJoined(replica)).toList();
        if (unjoined.isEmpty() && primary.isWritable() && primary.channels().isEmpty()) {
            return;
        }
        fleet.servers().forEach(this::refuseIfUsed);
        if (!plan.refusals.isEmpty()) {
            return;
        }
        unjoined.forEach(replica -> plan.joining.add(replica.key()));
        unjoined.forEach(this::refuseIfDifferent);
        boolean isNewCluster = unjoined.size() == replicas.size();
        if (!isNewCluster && !unjoined.isEmpty() && primary.contents().hasGtids()) {
            refuse(primary, "already has replicas and transactions; add a replica with quorate-client add-replica");
        }
        Remedy remedy = plan.needs(Remedy.OPTION_FILE) || plan.needs(Remedy.OPERATOR) ? Remedy.LATER_RUN : Remedy.STEPS;
        unjoined.forEach(replica -> plan.lack(replica, remedy, "replication from " + primary.publicKey()));
        if (!primary.isWritable()) {
            plan.lack(primary, remedy, "read_only = OFF, as the primary");
        }
        if (remedy == Remedy.STEPS) {
            planSteps(unjoined, isNewCluster);
        }
    }

    private void planSteps(List<Server> unjoined, boolean isNewCluster) {
        List<PreparationStep> resets = new ArrayList<>();
        for (Server replica : unjoined) {
            if (replica.isWritable()) {
                resets.add(new PreparationStep.Statement(replica.key(), "SET GLOBAL read_only = ON"));
            }
            if (!replica.channels().isEmpty()) {
                resets.add(new PreparationStep.Statement(
                        replica.key(), replica.dialect().stop("", ReplicationThreads.BOTH)));
            }
            discardTransactions(replica, resets);
        }
        if (isNewCluster) {
            discardTransactions(primary, resets);
        }
        // The erasure gate would take a server with a new server_id for another server.
        plan.steps.addAll(0, resets);
        // From here on, every change of the primary has a GTID, and reaches the replicas.
        unjoined.forEach(replica -> plan.steps.add(new PreparationStep.CompareContents(replica.key(), primary.key())));
        unjoined.forEach(this::join);
        if (!primary.isWritable()) {
            if (primary.canPersist()
                    && primary.startsReadOnly().orElse(false)
                    && primary.settings().persistedBoolean("read_only").isEmpty()) {
                // After SET GLOBAL, the server no longer tells what its option file says.
                plan.run(primary, "SET PERSIST_ONLY read_only = ON");
            }
            plan.steps.add(new PreparationStep.SetPrimaryWritable(primary.key()));
        }
    }

    private boolean isJoined(Server replica) {
        return replica.channels().size() == 1
                && replica.channels().get(0).isRunning()
                && fleet.rootOf(replica).equals(primary);
    }

    private void refuse(Server server, String reason) {
        plan.refusals.add("--replicate needs empty servers, but " + server.key() + " " + reason);
    }

    private void refuseIfUsed(Server server) {
        Server.Contents contents = server.contents();
        // A channel to the first server is accepted, because an interrupted run leaves one.
        Optional<Channel> otherChannel = server.channels().stream()
                .filter(channel -> !channel.name().isEmpty()
                        || !fleet.sourceOf(server, channel).equals(Optional.of(primary)))
                .findFirst();
        if (otherChannel.isPresent()) {
            refuse(server, "replicates from " + otherChannel.get().source() + "; run the command without --replicate");
        } else if (contents.userData().isPresent()) {
            refuse(
                    server,
                    "holds " + contents.userData().get()
                            + "; run the command without --replicate, and copy data with quorate-client add-replica");
        } else if (fleet.hasUnnamedReplicas(server)) {
            refuse(server, "has a replica that was not named; name every server of the cluster");
        } else if (contents.loggedChange().isPresent()) {
            refuse(
                    server,
                    "has executed " + contents.loggedChange().get() + "; if you need none of its transactions, run "
                            + server.dialect().resetBinaryLogs() + " there");
        }
    }

    private void refuseIfDifferent(Server replica) {
        if (replica.version().isMariaDb() != primary.version().isMariaDb()
                || replica.version().isOlderSeriesThan(primary.version())) {
            plan.refusals.add(replica.key() + " runs " + replica.version() + ", and cannot replicate from "
                    + primary.version() + " on " + primary.key() + "; install the same version on every server");
            return;
        }
        ContentsComparison comparison = new ContentsComparison(replica, primary);
        comparison.obstacle(Set.of(Kind.COMMON, Kind.VERSIONED)).ifPresent(plan.refusals::add);
        comparison
                .differences(Set.of(Kind.LOCAL))
                .ifPresent(text -> plan.notes.add(text + ". Each server keeps its own."));
    }

    /** Every server has the effects of these transactions. They would be errant, or fail on a replica. */
    private void discardTransactions(Server server, List<PreparationStep> steps) {
        if (server.contents().hasGtids()) {
            new BinlogReset(server.key(), fleet)
                    .checkPlan()
                    .ifPresent(refusal -> refuse(
                            server,
                            "has transactions that cannot be discarded: " + refusal.reason() + "; run "
                                    + server.dialect().resetReplicaAll("") + " on its replicas"));
            steps.add(new PreparationStep.ResetBinaryLogs(
                    server.key(), server.dialect().resetBinaryLogs()));
            if (!server.value("gtid_slave_pos").isEmpty()) {
                steps.add(new PreparationStep.Statement(server.key(), "SET GLOBAL gtid_slave_pos = ''"));
            }
        }
    }

    private void join(Server replica) {
        Dialect dialect = replica.dialect();
        boolean isMariaDb = replica.version().isMariaDb();
        Positioning positioning = isMariaDb ? Positioning.MARIADB_GTID : Positioning.ORACLE_GTID;
        plan.run(
                replica,
                dialect.changeSource("", new SourceChange(primary.publicKey(), positioning, Optional.empty())));
        Map<ChannelOption, String> options = new EnumMap<>(ChannelOption.class);
        boolean usesTls = fleet.servers().stream().allMatch(Server::offersTls);
        if (!usesTls && ChannelOption.GET_PUBLIC_KEY.existsIn(replica.version())) {
            // caching_sha2_password needs the source's RSA key, or TLS, at the first login to each new source.
            options.put(ChannelOption.GET_PUBLIC_KEY, "1");
        }
        // MariaDB 11.4 and later require TLS unless it is turned off.
        options.put(ChannelOption.SSL, usesTls ? "1" : "0");
        if (isMariaDb
                && fleet.servers().stream()
                        .anyMatch(server -> !server.value("ssl_cert").isEmpty())) {
            // MariaDB 11.4 verifies by default, but without a CA file it can verify only a generated certificate.
            options.put(ChannelOption.SSL_VERIFY_SERVER_CERT, "0");
        }
        plan.run(replica, dialect.setOptions("", options));
        Goal.Account account = goal.replicationAccount().orElseThrow();
        Secret placeholder = Secret.of("<" + account.passwordKey() + ">");
        plan.steps.add(new PreparationStep.Statement(
                replica.key(),
                dialect.setCredentials("", ReplicationCredentials.of(account.user(), placeholder)),
                Secret.of(dialect.setCredentials("", ReplicationCredentials.of(account.user(), account.password())))));
        plan.run(replica, dialect.start("", ReplicationThreads.BOTH));
        plan.steps.add(new PreparationStep.AwaitSource(replica.key(), "", primary.key()));
        if (goal.usesSuperReadOnly()
                && replica.settings()
                        .value("super_read_only")
                        .filter("OFF"::equals)
                        .isPresent()) {
            plan.run(replica, SettingPlanner.SET_SUPER_READ_ONLY);
        }
    }
}
