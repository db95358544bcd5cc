/** The clusters as the UI lists them: servers that a recovery left behind appear in the cluster they came from. */
/** @import { Cluster, State } from "./types.js" */
import { hostAndPort } from "./format.js";

/** @type {WeakMap<object, Cluster[]>} */
const cache = new WeakMap();

/** @param {State} state */
export function listedClusters({ clusters }) {
    const listed = cache.get(clusters) ?? markSharedAliases(merge([...clusters.values()]));
    cache.set(clusters, listed);
    return listed;
}

/** @param {Cluster[]} all */
function merge(all) {
    const listed = all.filter((cluster) => !cluster.leftBehind);
    for (const part of all) {
        const status = part.leftBehind;
        if (!status) {
            continue;
        }
        const index = listed.findIndex((cluster) => has(cluster, status.primary));
        const home = listed[index];
        if (!home) {
            listed.push(part);
            continue;
        }
        const servers = part.servers
            .filter((server) => !has(home, server.key))
            .map((server) => (server.key === part.name ? { ...server, leftBehind: status } : server));
        const searchText = `${home.searchText}\n${part.searchText}`;
        listed[index] = { ...home, servers: [...home.servers, ...servers], searchText };
    }
    return listed;
}

/**
 * ClusterNameToAlias can give one alias to several clusters.
 * @param {Cluster[]} clusters
 */
function markSharedAliases(clusters) {
    const counts = new Map();
    clusters.forEach(({ alias }) => counts.set(alias, (counts.get(alias) ?? 0) + 1));
    return clusters.map((cluster) => (counts.get(cluster.alias) > 1 ? { ...cluster, sharesAlias: true } : cluster));
}

/** @type {(cluster: Cluster, key: string) => boolean} */
function has(cluster, key) {
    return cluster.servers.some((server) => server.key === key);
}

/**
 * Finds a cluster by name, alias, ID or server. A former name is a server of the cluster, so old links keep working.
 * @type {(state: State, hint: string) => Cluster | undefined}
 */
export function findCluster(state, hint) {
    const all = hint ? listedClusters(state) : [];
    const byHost = () => all.filter((cluster) => cluster.servers.some(({ key }) => hostAndPort(key)[0] === hint));
    return (
        all.find((cluster) => cluster.name === hint) ??
        all.find((cluster) => cluster.alias === hint || cluster.id === hint) ??
        all.find((cluster) => has(cluster, hint)) ??
        (byHost().length === 1 ? byHost()[0] : undefined)
    );
}

/**
 * A multi-source replica is found in the cluster on the page, so that its menu acts on that cluster.
 * @param {State} state
 * @param {string} key
 */
export function findServer(state, key) {
    const all = listedClusters(state).filter((candidate) => has(candidate, key));
    const shown = all.length > 1 ? findCluster(state, state.route.name) : undefined;
    const cluster = all.find((candidate) => candidate.name === shown?.name) ?? all[0];
    const server = cluster?.servers.find((candidate) => candidate.key === key);
    return cluster && server ? { cluster, server } : undefined;
}
