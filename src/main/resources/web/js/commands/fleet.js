/** Commands that belong to no single cluster or server. */
/** @import { Command } from "../types.js" */
import { path } from "../api.js";

/** @type {Command} */
export const DISCOVER = {
    id: "discover",
    label: "Discover",
    subject: "MySQL server",
    isFleetWide: true,
    description: "Quorate connects as MySQLTopologyUser and follows replication to the rest of the cluster.",
    fields: [{ name: "instance", label: "Server", hint: "host or host:port" }],
    request: ({ instance }) => ({ method: "POST", path: "instances", body: { instance } }),
    next: ({ instance }) => path`#/discover/${instance}`,
};

/** @type {(isEnabled: boolean) => Command} */
export function switchRecoveries(isEnabled) {
    return {
        id: "switch-recoveries",
        label: `${isEnabled ? "Enable" : "Disable"} automatic recovery`,
        subject: "all clusters",
        isFleetWide: true,
        unblocks: isEnabled ? { obstacle: "recoveries_disabled" } : undefined,
        description: isEnabled
            ? "Clusters fail over again as their policies allow."
            : "Failures are still detected, but no cluster fails over until you enable recovery again.",
        request: () => ({ method: "PUT", path: "recoveries/settings", body: { isEnabled } }),
    };
}

/** @type {(uid: string, failed: string, clusterHint: string) => Command} */
export function acknowledge(uid, failed, clusterHint) {
    return {
        id: "acknowledge",
        label: "Acknowledge",
        subject: `recovery of ${failed}`,
        clusterHint,
        unblocks: { obstacle: "recovery" },
        description: "An acknowledged recovery no longer blocks the next automatic recovery of its cluster.",
        fields: [{ name: "comment", label: "Comment" }],
        request: (body) => ({ method: "PUT", path: path`recoveries/${uid}/acknowledgement`, body }),
    };
}

/** @type {(node: string) => Command} */
export function transferLeadership(node) {
    return {
        id: "transfer",
        label: "Make leader",
        subject: node,
        role: "admin",
        isFleetWide: true,
        description: "Transfers Raft leadership to this node. Operations running on the current leader stop.",
        request: () => ({ method: "POST", path: path`raft/transfer/${node}` }),
    };
}
