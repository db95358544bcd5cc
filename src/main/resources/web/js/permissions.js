/** Decides which controls the user sees. The node enforces the same rules on every request. */
/** @import { Cluster, Command, Role, Session, State } from "./types.js" */
import { findCluster } from "./clusters.js";
import { hasNamedUsers } from "./session.js";

/**
 * Each role includes the roles before it.
 * @type {Role[]}
 */
export const ROLES = ["viewer", "operator", "admin"];

/**
 * @param {Session} session
 * @param {Role} role
 * @param {string} [alias] the cluster's alias; without it, the role must apply to all clusters
 */
export function hasRole(session, role, alias) {
    if (role !== "viewer" && !session.mayWrite) {
        return false;
    }
    return (
        !hasNamedUsers(session) ||
        (session.grants ?? []).some(
            (grant) =>
                ROLES.indexOf(grant.role) >= ROLES.indexOf(role) &&
                (!grant.clusters || (!!alias && grant.clusters.includes(alias))),
        )
    );
}

/** @type {(state: State, cluster: Cluster) => boolean} */
export function mayOperate({ session }, cluster) {
    return hasRole(session, "operator", cluster.alias);
}

/** @type {(state: State, command: Command) => boolean} */
export function mayRun(state, { role = "operator", isFleetWide, clusterHint, subject }) {
    return (
        hasRole(state.session, role) ||
        (!isFleetWide && hasRole(state.session, role, findCluster(state, clusterHint ?? subject)?.alias))
    );
}

/** @param {Session} session */
export function highestRole({ grants = [] }) {
    return ROLES.filter((role) => grants.some((grant) => grant.role === role)).pop();
}

/** @type {(grant: {role: string, clusters: string[] | null}) => string} */
export function grantText({ role, clusters }) {
    return `${role} of ${clusters ? clusters.join(", ") : "all clusters"}`;
}
