/** Commands that change a MySQL server. The node's dry run decides whether one is possible. */
/** @import { Cluster, Command, Json, Server, Values } from "../types.js" */
import { dryRun } from "../api.js";
import { forceFailover, recover, takeover } from "./cluster.js";
import { rebuild } from "./copies.js";
import { exportTransactions } from "./export.js";
import { discardErrantField, targetField } from "./fields.js";

/** @type {(server: Server, name: string, label: string, more?: Partial<Command>, fixed?: Values) => Command} */
function operation(server, name, label, more = {}, fixed = {}) {
    return {
        id: name,
        label,
        subject: server.key,
        preview: dryRun,
        request: ({ target, ...given }) => ({
            method: "POST",
            path: "operations",
            body: {
                operation: name,
                instance: server.key,
                target: target || undefined,
                options: { ...fixed, ...Object.fromEntries(Object.entries(given).filter(([, value]) => value)) },
            },
        }),
        ...more,
    };
}

/** @param {string} description */
function destructive(description) {
    return { description, isDestructive: true };
}

/** @type {(cluster: Cluster, server: Server) => Server[]} */
function others(cluster, server) {
    return cluster.servers.filter((other) => other.key !== server.key);
}

/**
 * Gives the server another source: a rejoin if a recovery left it behind, otherwise a relocation.
 * @type {(cluster: Cluster, server: Server) => Command}
 */
export function move(cluster, server) {
    return server.leftBehind
        ? rejoin(cluster, server)
        : operation(server, "relocate", "Relocate", { fields: [targetField("New source", others(cluster, server))] });
}

/** @type {(cluster: Cluster, server: Server) => Command} */
export function rejoin(cluster, server) {
    const field = { ...targetField("New source", others(cluster, server)), value: cluster.primary ?? "" };
    return operation(server, "rejoin", "Rejoin", { fields: [field] });
}

/** @param {Server} server */
export function startReplication(server) {
    return operation(server, "start-replica", "Start replication");
}

/** @param {Server} server */
export function setReadOnly(server) {
    const more = {
        id: "set-read-only",
        description: "The server rejects writes from applications.",
        isDestructive: !server.leftBehind && (!server.replication || server.isCoPrimary),
    };
    return operation(server, "switch-read-only", "Set read-only", more, { readOnly: "true" });
}

/** @param {Server} server */
export function takeSource(server) {
    return operation(server, "take-source", "Swap with source");
}

/** @type {(cluster: Cluster, server: Server) => Command[]} */
export function topologyCommands(cluster, server) {
    const commands = [];
    const fields = [targetField("New source", others(cluster, server))];
    if (server.leftBehind) {
        const plain = rejoin(cluster, server);
        commands.push(plain);
        const undo = destructive("Undoes the transactions that only this server has, and deletes its binary logs.");
        const rewind = { ...undo, id: "rejoin-rewind", fields: plain.fields };
        commands.push(operation(server, "rejoin", "Rejoin by rewind", rewind, { rewind: "true" }));
        commands.push(rebuild(cluster, server));
    } else if (server.key === cluster.primary) {
        commands.push(takeover(cluster), forceFailover(cluster));
    } else {
        commands.push(
            move(cluster, server),
            takeover(cluster, server.key),
            operation(server, "take-siblings", "Take siblings"),
            server.above === cluster.primary
                ? operation(server, "make-co-primary", "Make co-primary", destructive("Creates circular replication."))
                : takeSource(server),
            rebuild(cluster, server),
        );
    }
    if (cluster.servers.some((other) => other.above === server.key)) {
        const pattern = { name: "pattern", label: "Replicas", isOptional: true, hint: "A regular expression." };
        commands.push(
            operation(server, "relocate-replicas", "Relocate replicas", { fields: [...fields, pattern] }),
            operation(server, "regroup", "Regroup replicas"),
            recover(cluster, server.key),
        );
    }
    return commands;
}

/** @param {Server} server */
export function replicationCommands(server) {
    if (!server.replication) {
        return [];
    }
    const delay = { name: "delay", label: "Delay in seconds", value: String(server.replication.delaySeconds) };
    return [
        startReplication(server),
        operation(server, "stop-replica", "Stop replication"),
        operation(server, "start-replica", "Restart replication", { id: "restart-replica" }, { isRestart: "true" }),
        operation(server, "delay-replication", "Set delay", { fields: [delay] }),
        server.replication.isDetached
            ? operation(server, "reattach", "Reattach")
            : operation(server, "detach", "Detach", destructive("Stops replication until you reattach the replica.")),
        operation(server, "skip-query", "Skip transaction", destructive("The replica will lack this transaction.")),
        operation(server, "reset-replica", "Reset replication", destructive("Removes the source and the relay logs.")),
    ];
}

/** @param {Server} server */
export function settingCommands(server) {
    const writable = {
        id: "set-writable",
        ...destructive("If another server of the cluster accepts writes, their data can diverge."),
    };
    const commands = [
        setReadOnly(server),
        operation(server, "switch-read-only", "Set writable", writable, { readOnly: "false" }),
    ];
    if (server.replication) {
        commands.push(
            operation(server, "enable-gtid", "Enable GTID positioning"),
            operation(server, "disable-gtid", "Disable GTID positioning"),
        );
    }
    if (server.hasErrantGtids) {
        const inject = {
            ...destructive("Commits an empty transaction on the primary for each errant GTID. No rows are copied."),
            fields: [{ name: "limit", label: "Maximum number of transactions", value: "1000" }],
        };
        const reset = {
            ...destructive("Removes the errant GTIDs and deletes this server's binary logs. Its rows stay."),
            fields: [discardErrantField("reset")],
        };
        commands.push(
            exportTransactions(server.key),
            operation(server, "inject-errant", "Errant GTIDs: inject empty", inject),
            operation(server, "forget-errant", "Errant GTIDs: reset", reset),
        );
    }
    return commands;
}

/**
 * Any entry of the node's operation catalogue. Its effects are not known here, so it counts as destructive.
 * @type {(cluster: Cluster, server: Server, entry: Json) => Command}
 */
export function catalogueCommand(cluster, server, entry) {
    const fields = entry.options.map((/** @type {Json} */ { name, kind, isRequired }) => ({
        name,
        label: name,
        hint: kind === "flag" ? "true or false" : kind,
        isOptional: !isRequired,
    }));
    if (entry.target) {
        fields.unshift(targetField("Target", others(cluster, server), entry.needsTarget ? undefined : "Default"));
    }
    const more = { ...destructive(entry.summary), id: `any-${entry.operation}`, fields };
    return operation(server, entry.operation, entry.operation, more);
}
