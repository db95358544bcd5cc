/** Lays a cluster out from left to right with d3-hierarchy. Large sets of similar replicas become groups. */
/** @import { Cluster, Server } from "./types.js" */
import { linkState } from "./changes.js";
import { shortName } from "./format.js";
import { isExcused, serverHealth } from "./health.js";
import { treeRows } from "./topology.js";

export const CARD = { minWidth: 216, maxWidth: 420, height: 74, padding: 70, character: 7.7 };
const COLUMN_GAP = 48;
const ROW = CARD.height + 12;
/** The top margin has room for the takeover target above the primary. */
const MARGIN = { top: 44, other: 16 };
const MAX_UNGROUPED_SIBLINGS = 8;
const MIN_GROUP_SIZE = 4;

/**
 * @typedef {{id: string, role: string, servers: Server[], children: Branch[]}} Branch One server, or a group.
 * @typedef {{data: Branch, x: number, y: number, width: number, depth: number, parent: Card}} Card
 */

/** @type {WeakMap<Cluster, {cards: Card[], width: number, height: number}>} */
const cache = new WeakMap();

/** @param {Cluster} cluster */
export function layout(cluster) {
    const longest = Math.max(...cluster.servers.map(({ key }) => shortName(key).length));
    const width = Math.min(CARD.maxWidth, Math.max(CARD.minWidth, Math.ceil(CARD.padding + longest * CARD.character)));
    const cached = cache.get(cluster);
    const placed = cached?.cards[0]?.width === width ? cached : place(group(branches(cluster)), width);
    cache.set(cluster, placed);
    return placed;
}

/**
 * @param {Branch} root
 * @param {number} cardWidth
 */
function place(root, cardWidth) {
    const column = cardWidth + COLUMN_GAP;
    const d3 = Reflect.get(globalThis, "d3");
    const tree = d3.tree().nodeSize([ROW, column]);
    /** @type {Card[]} */
    const cards = tree
        .separation(() => 1)(d3.hierarchy(root))
        .descendants()
        .slice(1);
    const top = Math.min(...cards.map((card) => card.x));
    for (const card of cards) {
        card.width = cardWidth;
        [card.x, card.y] = [card.y - column + MARGIN.other, card.x - top + MARGIN.top];
    }
    return {
        cards,
        width: Math.max(0, ...cards.map((card) => card.x)) + cardWidth + MARGIN.other,
        height: Math.max(0, ...cards.map((card) => card.y)) + CARD.height + MARGIN.other,
    };
}

/**
 * All roots of the cluster, below one invisible root.
 * @param {Cluster} cluster
 */
function branches(cluster) {
    /** @type {Branch[]} */
    const ancestors = [{ id: "", role: "", servers: [], children: [] }];
    for (const { server, level, role } of treeRows(cluster, new Set())) {
        ancestors[level + 1] = { id: server.key, role, servers: [server], children: [] };
        ancestors[level].children.push(ancestors[level + 1]);
    }
    return ancestors[0];
}

/** @type {(branch: Branch) => Branch} */
function group(branch) {
    const children = branch.children.map(group);
    if (children.length <= MAX_UNGROUPED_SIBLINGS) {
        return { ...branch, children };
    }
    /** @type {Map<string, Branch[]>} */
    const similar = new Map();
    for (const child of children) {
        const id = child.role === "replica" ? `${branch.id} ${appearance(child.servers[0])}` : child.id;
        similar.set(id, [...(similar.get(id) ?? []), child]);
    }
    const singles = [...similar.values()].filter((members) => members.length < MIN_GROUP_SIZE).flat();
    const groups = [...similar]
        .filter(([, members]) => members.length >= MIN_GROUP_SIZE)
        .map(([id, members]) => ({ id, role: "group", servers: members.map((m) => m.servers[0]), children: [] }));
    return { ...branch, children: [...singles, ...groups] };
}

/**
 * Replicas share a group only if all of this is equal, so a group never hides a problem.
 * @param {Server} server
 */
function appearance(server) {
    const { dataCenter, problems, promotionRule, readOnly, replication } = server;
    const state = [serverHealth(server), linkState(server), isExcused(server), replication?.delaySeconds];
    return JSON.stringify([dataCenter, problems, promotionRule, readOnly, state]);
}
