package io.quorate.prepare;

import io.quorate.model.Secret;
import io.quorate.mysql.ChannelOption;
import io.quorate.mysql.ReplicationCredentials;
import io.quorate.mysql.ReplicationThreads;
import io.quorate.mysql.SourceChange;
import io.quorate.mysql.SourceChange.Positioning;
import io.quorate.mysql.dialect.Dialect;
import io.quorate.prepare.Plan.Remedy;
import io.quorate.prepare.Server.Channel;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Plans {@code --replicate}: makes empty servers read-only replicas of the first one, and then makes that writable. */
final class ReplicationPlanner {

    private final Goal goal;
    private final Fleet fleet;
    private final Plan plan;
    private final Server primary;
    private final List<Server> replicas;

    ReplicationPlanner(Goal goal, Fleet fleet, Plan plan) {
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
        unjoined.stream().filter(Server::isWritable).forEach(replica -> plan.run(replica, "SET GLOBAL read_only = ON"));
        if (isNewCluster) {
            discardTransactions(primary);
        }
        unjoined.forEach(this::join);
        if (!primary.isWritable()) {
            if (primary.canPersist()
                    && primary.startsReadOnly().orElse(false)
                    && primary.settings().persistedBoolean("read_only").isEmpty()) {
                // After SET GLOBAL, the server no longer tells what its option file says.
                plan.run(primary, "SET PERSIST_ONLY read_only = ON");
            }
            plan.run(primary, "SET GLOBAL read_only = OFF");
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
        refuseIfDifferent(
                replica,
                "schemas",
                replica.contents().schemas(),
                primary.contents().schemas());
        refuseIfDifferent(
                replica,
                "accounts",
                replica.contents().otherAccounts(),
                primary.contents().otherAccounts());
    }

    private void refuseIfDifferent(Server replica, String kind, Set<String> names, Set<String> primaryNames) {
        Set<String> difference = new TreeSet<>(names);
        difference.addAll(primaryNames);
        difference.removeIf(name -> names.contains(name) && primaryNames.contains(name));
        if (!difference.isEmpty()) {
            refuse(
                    replica,
                    "and " + primary.key() + " differ in the " + kind + " " + String.join(", ", difference)
                            + "; drop those, and create them on the primary afterwards");
        }
    }

    /** These transactions only created the accounts that all servers have. They would be errant, or fail on a replica. */
    private void discardTransactions(Server server) {
        if (server.contents().hasGtids()) {
            plan.run(server, server.dialect().resetBinaryLogs());
            if (!server.value("gtid_slave_pos").isEmpty()) {
                plan.run(server, "SET GLOBAL gtid_slave_pos = ''");
            }
        }
    }

    private void join(Server replica) {
        Dialect dialect = replica.dialect();
        boolean isMariaDb = replica.version().isMariaDb();
        if (!replica.channels().isEmpty()) {
            plan.run(replica, dialect.stop("", ReplicationThreads.BOTH));
        }
        discardTransactions(replica);
        Positioning positioning = isMariaDb ? Positioning.MARIADB_GTID : Positioning.ORACLE_GTID;
        plan.run(
                replica,
                dialect.changeSource("", new SourceChange(primary.publicKey(), positioning, Optional.empty())));
        Map<ChannelOption, String> options = new EnumMap<>(ChannelOption.class);
        if (ChannelOption.GET_PUBLIC_KEY.existsIn(replica.version())) {
            // caching_sha2_password needs the source's RSA key, or TLS, at the first login to each new source.
            options.put(ChannelOption.GET_PUBLIC_KEY, "1");
        }
        // MariaDB 11.4 and later require TLS unless it is turned off.
        options.put(ChannelOption.SSL, fleet.servers().stream().allMatch(ReplicationPlanner::offersTls) ? "1" : "0");
        plan.run(replica, dialect.setOptions("", options));
        Goal.Account account = goal.replicationAccount().orElseThrow();
        Secret placeholder = Secret.of("<" + account.passwordKey() + ">");
        plan.steps.add(new Step.Statement(
                replica.key(),
                dialect.setCredentials("", ReplicationCredentials.of(account.user(), placeholder)),
                Secret.of(dialect.setCredentials("", ReplicationCredentials.of(account.user(), account.password())))));
        plan.run(replica, dialect.start("", ReplicationThreads.BOTH));
        plan.steps.add(new Step.AwaitSource(replica.key(), "", primary.key()));
    }

    /** MySQL 8.4 no longer has {@code have_ssl}. */
    private static boolean offersTls(Server server) {
        return server.settings()
                .value("have_ssl")
                .map("YES"::equals)
                .orElse(!server.value("ssl_cert").isEmpty());
    }
}
