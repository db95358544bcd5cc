/** Commands that fill a server with a copy of a donor. */
/** @import { Cluster, Command, Field, Request, Server, Values } from "../types.js" */
import { dryRun, path, send } from "../api.js";
import { discardErrantField, targetField } from "./fields.js";

/** @type {(servers: Server[]) => Field[]} */
function copyFields(servers) {
    return [
        { ...targetField("Donor", servers, "Automatic: a healthy replica, if there is one"), name: "donor" },
        { name: "bandwidth", label: "Bandwidth limit in MiB/s", isOptional: true },
    ];
}

/** @type {(operation: string, instance: string, target: string | undefined, options: Values) => Request} */
function copyRequest(operation, instance, target, options) {
    const given = Object.fromEntries(Object.entries(options).filter(([, value]) => value));
    return { method: "POST", path: "operations", body: { operation, instance, target, options: given } };
}

/** @type {(cluster: Cluster) => Command} */
export function addReplica(cluster) {
    const donors = cluster.servers.filter((server) => !server.leftBehind);
    return {
        id: "add-replica",
        label: "Add replica",
        subject: cluster.alias || cluster.name,
        clusterHint: cluster.name,
        description: "Monitors an empty server, copies a donor to it and makes it a replica of the primary.",
        fields: [{ name: "instance", label: "New server", hint: "host or host:port" }, ...copyFields(donors)],
        request: ({ instance, ...options }) =>
            copyRequest("add-replica", instance, cluster.primary ?? undefined, options),
        preview: planForNewServer,
        copiesTo: ({ instance }) => instance.trim(),
    };
}

/**
 * Only a monitored server has a plan. Without `exact`, a new db1 would be taken for a known db10.
 * @param {Request} request
 */
async function planForNewServer(request) {
    const { instance } = /** @type {{instance: string}} */ (request.body);
    const known = await send({ method: "GET", path: path`instances/${instance}?exact=true` });
    const discovered = known.problem
        ? await send({ method: "POST", path: "instances?exact=true", body: { instance } })
        : known;
    return discovered.problem ? discovered : dryRun(request);
}

/** @type {(cluster: Cluster, server: Server) => Command} */
export function rebuild(cluster, server) {
    const others = cluster.servers.filter((other) => other.key !== server.key && !other.leftBehind);
    const source = (server.leftBehind ? cluster.primary : server.above) ?? "";
    return {
        id: "rebuild",
        label: "Rebuild",
        subject: server.key,
        description: "Exports this server's errant transactions, deletes all its data and copies a donor.",
        isDestructive: true,
        fields: [
            { ...targetField("Source afterwards", others), value: source },
            ...copyFields(others),
            discardErrantField("rebuild"),
        ],
        request: ({ target, ...options }) => copyRequest("rebuild", server.key, target, { ...options, erase: "true" }),
        preview: dryRun,
        copiesTo: () => server.key,
    };
}
