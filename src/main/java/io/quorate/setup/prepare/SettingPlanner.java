package io.quorate.setup.prepare;

import io.quorate.adapters.mysql.MySqlSettings.NameResolution.OwnNameSource;
import io.quorate.model.ServerGrant;
import io.quorate.model.ServerSettings;
import io.quorate.model.SettingRule;
import io.quorate.setup.prepare.PreparationPlan.Remedy;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * Plans the global variables, except those for GTIDs. A server without {@code SET PERSIST} gets them only from its
 * option file, because after {@code SET GLOBAL} a later run could not tell that the file is still missing.
 */
final class SettingPlanner {

    private static final Pattern LOOPBACK = Pattern.compile("((127\\.[\\d.]+|::1|localhost)(,|$))+");

    /** Leaves the server writable if a failover has promoted it meanwhile. */
    static final String SET_SUPER_READ_ONLY = "SET GLOBAL super_read_only = @@global.read_only";

    private final Goal goal;
    private final Fleet fleet;
    private final PreparationPlan plan;

    SettingPlanner(Goal goal, Fleet fleet, PreparationPlan plan) {
        this.goal = goal;
        this.fleet = fleet;
        this.plan = plan;
    }

    void plan() {
        Set<Long> newServerIds = new HashSet<>();
        fleet.servers().stream()
                .filter(fleet::isInUse)
                .forEach(server -> newServerIds.add(Long.parseLong(server.value("server_id"))));
        for (List<Server> cluster : fleet.clusters()) {
            // Separate clusters may share IDs, but an unused server may join any of them.
            Set<Long> serverIds = fleet.isInUse(cluster.get(0)) ? new HashSet<>() : newServerIds;
            boolean needsDurability = goal.needsDurability()
                    || goal.replicates()
                    || cluster.stream().anyMatch(server -> server.settings().isOn("rpl_semi_sync_source_enabled"));
            for (Server server : cluster) {
                refuseUnsupported(server);
                planServerId(server, serverIds);
                planReportHost(server);
                planListening(server);
                for (SettingRule rule : SettingRule.values()) {
                    if (server.settings().value(rule.variable()).isPresent()
                            && !GtidPlanner.RULES.contains(rule)
                            && (needsDurability || !SettingRule.DURABILITY.contains(rule))) {
                        planRule(server, rule);
                    }
                }
                planRowFormat(server);
                planParallelApply(server);
                planReadOnly(server);
                planSuperReadOnly(server);
            }
        }
    }

    private void refuseUnsupported(Server server) {
        if (!server.value("group_replication_group_name").isEmpty()) {
            plan.refusals.add(server.key() + " is configured for Group Replication, which manages read_only itself;"
                    + " create the account by hand, as docs/reference/prepare.md describes");
        }
    }

    /** An unused server never keeps the stock ID 1, because it may join a cluster whose servers were not named. */
    private void planServerId(Server server, Set<Long> takenIds) {
        long id = Long.parseLong(server.value("server_id"));
        if (id > (fleet.isInUse(server) ? 0 : 1) && takenIds.add(id)) {
            plan.option(server, "server_id", Long.toString(id));
            String persisted = server.settings().persisted().get("server_id");
            if (persisted != null
                    && !persisted.equals(Long.toString(id))
                    && (isUsed(Long.parseLong(persisted)) || !takenIds.add(Long.parseLong(persisted)))) {
                plan.lack(server, Remedy.STEPS, "a unique server_id after a restart (persisted: " + persisted + ")");
                plan.run(server, "SET PERSIST_ONLY server_id = " + id);
            }
            return;
        }
        // Derived from the address, so that a dry run, the real run and a repeat all choose the same ID.
        CRC32 checksum = new CRC32();
        checksum.update(server.key().toString().getBytes(StandardCharsets.UTF_8));
        long newId = 2 + checksum.getValue() % 1_000_000_000;
        while (isUsed(newId) || !takenIds.add(newId)) {
            newId++;
        }
        change(server, "server_id", Long.toString(newId), /* isDynamic= */ true);
    }

    private boolean isUsed(long serverId) {
        return fleet.servers().stream()
                .anyMatch(server -> server.value("server_id").equals(Long.toString(serverId)));
    }

    private void planReportHost(Server server) {
        if (!server.value("report_host").isEmpty()) {
            plan.option(server, "report_host", server.value("report_host"));
        } else if (goal.ownName() == OwnNameSource.REPORT_HOST) {
            change(server, "report_host", server.key().host(), /* isDynamic= */ false);
        }
    }

    /** A login over TCP has proved that the server listens on the network, but one through its socket has not. */
    private void planListening(Server server) {
        String addresses = server.value("bind_address");
        if (goal.ssh().isPresent()
                && LOOPBACK.matcher(addresses).matches()
                && !LOOPBACK.matcher(server.key().host()).matches()) {
            String named =
                    goal.addresses().getOrDefault(server.key(), server.key().host());
            // Local clients keep their address where the server can listen on several.
            boolean acceptsList = server.version().isMariaDb()
                    ? server.version().isAtLeast(10, 11, 1)
                    : server.version().isAtLeast(8, 0, 13);
            change(server, "bind_address", acceptsList ? addresses + "," + named : named, /* isDynamic= */ false);
        } else if (!addresses.isEmpty()
                && (OptionFiles.isInstalledCopy(server.origins().getOrDefault("bind_address", ""))
                        || (server.origins().isEmpty() && goal.ssh().isPresent()))) {
            plan.option(server, "bind_address", addresses);
        }
        if (server.value("skip_networking").equals("ON")) {
            change(server, "skip_networking", "OFF", /* isDynamic= */ false);
        } else if (server.origins().containsKey("skip_networking")) {
            plan.option(server, "skip_networking", "OFF");
        }
    }

    private void planRule(Server server, SettingRule rule) {
        String variable = rule.variable();
        Optional<String> wrongValue = rule.wrongValue(server.settings(), server.version());
        // Another format can stop a replica that logs statements, and a strict applier stops at rows that differ.
        boolean canStopReplication = rule == SettingRule.BINLOG_FORMAT || SettingRule.STRICT_APPLIER.contains(rule);
        if (wrongValue.isPresent() && canStopReplication && fleet.isInUse(server)) {
            plan.lack(
                    server,
                    Remedy.OPERATOR,
                    server.nameOf(variable) + " = " + rule.wantedValue() + " (now " + wrongValue.get()
                            + "): change it yourself, because the change can stop a running replica");
        } else if (wrongValue.isPresent()) {
            boolean isDynamic = rule == SettingRule.BINLOG_FORMAT
                    || rule == SettingRule.REPLICA_EXEC_MODE
                    || SettingRule.DURABILITY.contains(rule);
            change(server, variable, rule == SettingRule.LOG_BIN ? "binlog" : rule.wantedValue(), isDynamic);
        } else {
            keep(server, rule);
        }
    }

    /** MariaDB's default, {@code MIXED}, logs most changes as statements, which a rewind cannot undo. */
    private void planRowFormat(Server server) {
        String variable = SettingRule.BINLOG_FORMAT.variable();
        if (!goal.topologyAccount().grants().containsKey(ServerGrant.APPLY_ROWS)
                || !server.value(variable).equalsIgnoreCase("MIXED")) {
            return;
        }
        if (fleet.isInUse(server)) {
            plan.notes.add(server.key() + " has binlog_format = MIXED, so it cannot be rewound after a crash."
                    + " Set ROW on the replicas first, and then on the primary.");
        } else {
            change(server, variable, SettingRule.BINLOG_FORMAT.wantedValue(), /* isDynamic= */ true);
        }
    }

    private void keep(Server server, SettingRule rule) {
        String variable = rule.variable();
        if (rule == SettingRule.LOG_BIN) {
            // Another name would make the server start a new series of binary logs.
            plan.option(server, variable, server.value("log_bin_basename").replace(server.value("datadir"), ""));
        } else if (!SettingRule.STRICT_APPLIER.contains(rule)
                && !(rule == SettingRule.SOURCE_INFO_REPOSITORY
                        && server.version().isAtLeast(8, 0, 0))) {
            plan.option(server, variable, server.value(variable));
        }
        String persisted = server.settings().persisted().get(variable);
        if (persisted != null && !rule.accepts(persisted) && rule.accepts(server.value(variable))) {
            plan.lack(
                    server,
                    Remedy.STEPS,
                    server.nameOf(variable) + " = " + server.value(variable) + " after a restart (persisted: "
                            + persisted + ")");
            plan.run(server, "SET PERSIST_ONLY " + server.nameOf(variable) + " = " + server.value(variable));
        }
    }

    private void change(Server server, String variable, String value, boolean isDynamic) {
        String name = server.nameOf(variable);
        String current = server.value(variable);
        String text = name + " = " + value + " (now " + (current.isEmpty() ? "unset" : current) + ")";
        plan.option(server, variable, value);
        if (isDynamic && server.canPersist()) {
            plan.lack(server, Remedy.STEPS, text);
            plan.run(server, "SET PERSIST " + name + " = " + value);
            return;
        }
        plan.lackOption(server, variable, text);
        String persisted = server.settings().persisted().get(ServerSettings.normalizeName(name));
        if (persisted != null && !persisted.equalsIgnoreCase(value)) {
            // A persisted value overrides the option file.
            plan.run(server, "RESET PERSIST IF EXISTS " + name);
        }
    }

    /**
     * Under load, most of a failover is the successor's backlog. These variables cannot change while the applier runs, so they
     * go into the option file. They cause no restart of their own unless the operator asks for them.
     */
    private void planParallelApply(Server server) {
        boolean needsRestart = plan.lacks.stream()
                .anyMatch(lack -> lack.server().equals(server.key()) && lack.remedy() == Remedy.OPTION_FILE);
        boolean isWanted = goal.appliesInParallel() || (needsRestart && !fleet.isInUse(server));
        boolean isLacking = false;
        for (ParallelApply setting : ParallelApply.values()) {
            String value = server.settings().value(setting.variable()).orElse(null);
            if (value == null || !setting.appliesTo(server.version())) {
                continue;
            }
            if (setting.accepts(value)) {
                if (!setting.isDeprecatedOn(server.version())) {
                    plan.option(server, setting.variable(), value);
                }
            } else if (isWanted) {
                change(server, setting.variable(), setting.wantedValue(), /* isDynamic= */ false);
            } else {
                isLacking = true;
            }
        }
        if (isLacking) {
            plan.notes.add(
                    server.key() + " does not apply transactions in parallel and in order, so a failover under load"
                            + " can take seconds. --parallel-apply sets that up, with a restart.");
        }
    }

    /** Without it, an administrator's write on a replica is an errant transaction. */
    private void planSuperReadOnly(Server server) {
        if (!goal.usesSuperReadOnly()
                || server.settings().value("super_read_only").isEmpty()) {
            return;
        }
        plan.option(server, "super_read_only", "ON");
        if (server.canPersist()
                && !server.settings().persistedBoolean("super_read_only").orElse(false)) {
            plan.lack(server, Remedy.STEPS, "super_read_only = ON after a restart");
            plan.run(server, "SET PERSIST_ONLY super_read_only = ON");
        }
        boolean isReplica = fleet.sourceOf(server).isPresent()
                && !fleet.isInRing(server)
                && (!server.isWritable() || fleet.signOfPromotion(server).isEmpty());
        if (isReplica && !server.settings().isOn("super_read_only")) {
            plan.lack(server, Remedy.STEPS, "super_read_only = ON, as a replica");
            plan.run(server, SET_SUPER_READ_ONLY);
        }
    }

    private void planReadOnly(Server server) {
        plan.option(server, "read_only", "ON");
        if (server.startsReadOnly().isEmpty() && !server.canPersist()) {
            plan.notes.add(server.key() + " does not tell whether its option file has read_only = ON.");
        } else if (!server.startsReadOnly().orElse(false)) {
            String text = "read_only = ON after a restart";
            if (server.canPersist()) {
                plan.lack(server, Remedy.STEPS, text);
                // SET PERSIST would stop the writes of a primary.
                plan.run(server, "SET PERSIST_ONLY read_only = ON");
            } else {
                plan.lackOption(server, "read_only", text);
            }
        }
        // A co-primary, or a server whose source was not named, may be the one to which applications write.
        if (server.isWritable() && fleet.sourceOf(server).isPresent() && !fleet.isInRing(server)) {
            Optional<String> sign = fleet.signOfPromotion(server);
            if (sign.isPresent()) {
                plan.lack(
                        server,
                        Remedy.OPERATOR,
                        "a clear role: it is writable and has a source, but " + sign.get()
                                + ". If it is the primary, run "
                                + server.dialect()
                                        .resetReplicaAll(
                                                server.channels().get(0).name())
                                + " there; otherwise run SET GLOBAL read_only = ON");
            } else {
                plan.lack(server, Remedy.STEPS, "read_only = ON, as a replica");
                plan.steps.add(new PreparationStep.SetReplicaReadOnly(server.key()));
            }
        }
        server.settings()
                .settingThatRejectsWrites()
                .ifPresent(name -> plan.lack(
                        server, Remedy.OPERATOR, name + " = OFF: clients could not write to it as a primary"));
    }
}
