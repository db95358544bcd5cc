package io.quorate.setup.prepare;

import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.ReplicationCredentials;
import io.quorate.adapters.mysql.WriteProbeTable;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.config.keys.HostPattern;
import io.quorate.model.Privileges;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Secret;
import io.quorate.model.ServerGrant.Privilege;
import io.quorate.setup.prepare.Goal.Account;
import io.quorate.setup.prepare.PreparationPlan.Remedy;
import io.quorate.setup.prepare.Server.AccountName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Plans accounts, grants and the write probe's table, so that no server gets an errant transaction. */
final class AccountPlanner {

    private final Goal goal;
    private final Fleet fleet;
    private final PreparationPlan plan;
    private final Map<AccountName, Account> accounts = new LinkedHashMap<>();

    AccountPlanner(Goal goal, Fleet fleet, PreparationPlan plan) {
        this.goal = goal;
        this.fleet = fleet;
        this.plan = plan;
        // The topology account comes first, and has the grants of the replication account too.
        goal.accounts()
                .forEach(account -> hostsOf(account)
                        .forEach(host -> accounts.putIfAbsent(new AccountName(account.user(), host), account)));
    }

    private List<String> hostsOf(Account account) {
        if (!account.hosts().isEmpty()) {
            return account.hosts();
        }
        List<String> existingHosts = fleet.servers().stream()
                .flatMap(server -> server.grants().keySet().stream())
                .filter(name ->
                        name.user().equals(account.user()) && !name.host().equals("localhost"))
                .map(AccountName::host)
                .distinct()
                .sorted()
                .toList();
        // A new address would take precedence over a pattern or a name that covers it, and hide that account's grants.
        if (!existingHosts.stream().allMatch(HostPattern::isAddress)) {
            return existingHosts;
        }
        KnownHosts known = account.knownHosts();
        if (!known.unresolved().isEmpty() || known.addresses().isEmpty()) {
            (existingHosts.isEmpty() ? plan.refusals : plan.notes)
                    .add(
                            "The account " + account.user() + " cannot admit " + String.join(", ", known.unresolved())
                                    + ", because this machine finds no address. Name the hosts with --account-host and --replication-host.");
        }
        return Stream.concat(existingHosts.stream(), known.addresses().stream())
                .distinct()
                .toList();
    }

    void plan() {
        fleet.servers().forEach(this::check);
        if (remedy() == Remedy.STEPS) {
            fleet.clusters().forEach(this::planCluster);
        }
    }

    /** New accounts wait for TLS on every server, so that they can require it. */
    private Remedy remedy() {
        return fleet.servers().stream().anyMatch(server -> TlsPlanner.lacksTls(goal.tls(), server))
                        && fleet.servers().stream()
                                .anyMatch(server -> !server.grants().keySet().containsAll(accounts.keySet()))
                ? Remedy.LATER_RUN
                : Remedy.STEPS;
    }

    private void check(Server server) {
        accounts.forEach((name, account) -> {
            if (server.loginErrors().containsKey(name)) {
                plan.refusals.add(server.key() + " has the account " + name + ", but refuses it with "
                        + account.passwordKey() + ": " + server.loginErrors().get(name)
                        + ". An existing account's password is never changed: correct " + account.passwordKey()
                        + ", or run ALTER USER yourself");
            } else if (server.unverifiedAccounts().contains(name)) {
                plan.notes.add("The password of " + name + " on " + server.key()
                        + " was not checked, because a login from this host does not use that account.");
            }
            if (!server.grants().containsKey(name)) {
                plan.lack(server, remedy(), "the account " + name);
            } else {
                Privilege.clauses(missing(server, name, account))
                        .forEach(clause -> plan.lack(server, remedy(), clause + " for " + name));
            }
        });
        if (lacksProbeTable(server)) {
            plan.lack(server, remedy(), "the table " + goal.probeTable().orElseThrow() + ", for test writes");
        } else if (goal.probeTable().isPresent() && !server.contents().hasProbeTable()) {
            plan.notes.add(
                    server.key()
                            + " is unused, and stays empty. It gets the table for test writes with a copy of another server, or from a later run.");
        }
        goal.replicationAccount()
                .flatMap(account -> ReplicationCredentials.of(account.user(), account.password())
                        .passwordRejectionReason(server.version()))
                .ifPresent(reason -> plan.refusals.add(
                        server.key() + " cannot replicate with ReplicationPassword: " + reason + "; choose another"));
    }

    private static List<Privilege> missing(Server server, AccountName name, Account account) {
        Privileges granted = server.grants().getOrDefault(name, new Privileges(List.of()));
        return account.grants().entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .flatMap(grant -> granted.missing(grant.getKey(), grant.getValue(), server.version()).stream())
                .toList();
    }

    /** An unused server stays empty, so that {@code add-replica} accepts it without {@code --erase}. */
    private boolean lacksProbeTable(Server server) {
        return goal.probeTable().isPresent()
                && !server.contents().hasProbeTable()
                && (goal.replicates() || fleet.isInUse(server));
    }

    private boolean lacksGrants(Server server) {
        return accounts.entrySet().stream()
                .anyMatch(entry ->
                        !missing(server, entry.getKey(), entry.getValue()).isEmpty());
    }

    private void planCluster(List<Server> cluster) {
        Server root = cluster.get(0);
        List<Server> lacking = cluster.stream()
                .filter(server -> lacksGrants(server) || lacksProbeTable(server))
                .toList();
        if (lacking.isEmpty()) {
            return;
        }
        if (!root.isWritable() && !root.channels().isEmpty() && !fleet.isInRing(root)) {
            plan.refusals.add(
                    root.key() + " replicates from " + root.channels().get(0).source()
                            + ", and a cluster's accounts must be the same everywhere; name its primary too");
        } else if (canReplicateAccounts(cluster)
                && (lacking.contains(root) || lacking.stream().anyMatch(AccountPlanner::refusesAdministrator))) {
            planStatements(root, lacking, /* isLogged= */ true);
            cluster.stream().skip(1).forEach(this::awaitSource);
        } else {
            lacking.forEach(this::planUnlogged);
        }
    }

    /**
     * Other release series have other privileges, and a replicated {@code GRANT} that a replica does not know stops
     * that replica. MariaDB would write the password to the binary log in clear text.
     */
    private boolean canReplicateAccounts(List<Server> cluster) {
        Server root = cluster.get(0);
        return !root.version().isMariaDb()
                && root.acceptsWrites()
                && root.replicaCount() > 0
                && cluster.stream().noneMatch(server -> lacksProbeTable(server) && isFiltered(server))
                && cluster.stream()
                        .allMatch(server -> server.channels().stream().allMatch(Server.Channel::isRunning))
                && cluster.stream()
                                .map(server -> server.version().series())
                                .distinct()
                                .count()
                        == 1
                && cluster.stream().map(this::allPrivileges).distinct().count() == 1;
    }

    private static boolean isFiltered(Server server) {
        return !server.probe().binaryLog().filter().isEmpty()
                || server.probe().channels().stream().anyMatch(ReplicationChannel::isFiltered);
    }

    private List<Privilege> allPrivileges(Server server) {
        return goal.topologyAccount().grants().keySet().stream()
                .flatMap(grant -> grant.privileges(server.version(), grant.scope()).stream())
                .toList();
    }

    private static boolean refusesAdministrator(Server server) {
        return server.settings().isOn("super_read_only");
    }

    private void awaitSource(Server replica) {
        replica.channels()
                .forEach(channel -> fleet.sourceOf(replica, channel)
                        .ifPresent(source -> plan.steps.add(
                                new PreparationStep.AwaitSource(replica.key(), channel.name(), source.key()))));
    }

    private void planUnlogged(Server server) {
        if (refusesAdministrator(server)) {
            // This leaves read_only on.
            plan.run(server, "SET GLOBAL super_read_only = OFF");
        }
        if (fleet.hasUnnamedReplicas(server)) {
            plan.notes.add(
                    server.key() + " has replicas that were not named. They do not get the accounts and tables.");
        }
        planStatements(server, List.of(server), /* isLogged= */ false);
        if (refusesAdministrator(server)) {
            plan.run(server, SettingPlanner.SET_SUPER_READ_ONLY);
        }
    }

    /** {@code IF NOT EXISTS} keeps an existing password, and lets the statements replicate to any of the servers. */
    private void planStatements(Server target, List<Server> lacking, boolean isLogged) {
        plan.run(target, "SET SESSION sql_log_bin = " + (isLogged ? 1 : 0));
        // The nodes connect without TLS only if the configuration states that, or on loopback.
        boolean requiresTls = goal.tls().use() != MySqlSettings.Tls.Use.NEVER
                && fleet.servers().stream().allMatch(Server::usesTls);
        Map<String, List<String>> grantees = new LinkedHashMap<>();
        accounts.forEach((name, account) -> {
            List<String> clauses = Privilege.clauses(lacking.stream()
                    .flatMap(server -> missing(server, name, account).stream())
                    .toList());
            if (!clauses.isEmpty() && (isLogged || !target.grants().containsKey(name))) {
                String create = "CREATE USER IF NOT EXISTS " + name + " IDENTIFIED BY ";
                // default_password_lifetime would otherwise lock out the nodes and the replicas. Older MariaDB has no
                // expiry.
                String options = (requiresTls ? " REQUIRE SSL" : "")
                        + (target.settings().value("default_password_lifetime").isPresent()
                                ? " PASSWORD EXPIRE NEVER"
                                : "");
                plan.steps.add(new PreparationStep.Statement(
                        target.key(),
                        create + "'<" + account.passwordKey() + ">'" + options,
                        Secret.of(create
                                + SqlText.quoteWithEscapes(account.password().reveal())
                                + options)));
            }
            clauses.forEach(clause ->
                    grantees.computeIfAbsent(clause, _ -> new ArrayList<>()).add(name.toString()));
        });
        grantees.forEach((clause, names) -> plan.run(target, "GRANT " + clause + " TO " + String.join(", ", names)));
        if (lacking.stream().anyMatch(this::lacksProbeTable)) {
            WriteProbeTable table = goal.probeTable().orElseThrow();
            plan.run(target, table.createSchemaSql());
            // Filters judge DDL by the default schema. A replica that skipped only the schema would stop at the table.
            plan.run(target, "USE " + SqlText.identifier(table.name().schema()));
            plan.run(target, table.createTableSql());
        }
    }
}
