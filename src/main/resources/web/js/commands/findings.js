/** The command or page that resolves a finding. */
/** @import { Cluster, Command, Finding } from "../types.js" */
import { clusterHref, serverHref } from "../route.js";
import { acknowledgeCluster, endClusterDowntime, recover } from "./cluster.js";
import { exportTransactions } from "./export.js";
import { switchRecoveries } from "./fleet.js";
import { rejoinAll } from "./jobs.js";
import { endDowntime } from "./metadata.js";
import { rejoin, setReadOnly, startReplication } from "./operations.js";

/** @type {(finding: Finding, cluster?: Cluster) => Command | undefined} */
export function resolvingCommand({ action, server: key }, cluster) {
    if (action.kind === "enable_recoveries") {
        return switchRecoveries(true);
    }
    if (!cluster) {
        return undefined;
    }
    const server = cluster.servers.find((candidate) => candidate.key === key);
    switch (action.kind) {
        case "acknowledge":
            return acknowledgeCluster(cluster);
        case "recover":
            return recover(cluster, key ?? cluster.name);
        case "end_downtime":
            // Only the command line tells a cluster's downtime from a server's.
            return server && !action.command?.includes(" end-cluster-downtime ")
                ? endDowntime(server)
                : endClusterDowntime(cluster);
        case "rejoin":
            return server && rejoin(cluster, server);
        case "rejoin_all":
            return rejoinAll(cluster, action.command?.endsWith(" --discard-errant"));
        case "export_transactions":
            return server && exportTransactions(server.key);
        case "start_replication":
            return server && startReplication(server);
        case "set_read_only":
            return server && setReadOnly(server);
        default:
            return undefined;
    }
}

/**
 * Errant transactions can be reviewed before the command that discards them.
 * @type {(finding: Finding) => Command | undefined}
 */
export function precedingCommand({ code, action, server }) {
    return code === "errant_transactions" && action.kind === "rejoin_all" && server
        ? exportTransactions(server)
        : undefined;
}

/** @type {(finding: Finding, cluster?: Cluster) => {label: string, href: string} | undefined} */
export function resolvingPage({ action, server }, cluster) {
    switch (action.kind) {
        case "show_server":
            return server ? { label: "Show server", href: serverHref(server) } : undefined;
        case "show_readiness":
            return cluster && { label: "Show checks", href: clusterHref(cluster, "readiness") };
        case "show_nodes":
            return { label: "Show nodes", href: "#/nodes" };
        default:
            return undefined;
    }
}
