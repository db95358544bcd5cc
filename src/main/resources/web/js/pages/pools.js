/** Pools: named sets of servers that a load balancer or script submits. */
/** @import { Actions, State, View } from "../types.js" */
import { findServer } from "../clusters.js";
import { h } from "../dom.js";
import { seconds } from "../format.js";
import { HEALTH_WORDS, serverHealth } from "../health.js";
import { article, pagedTable, serverLink, status, time } from "../views/widgets.js";

/** @type {(state: State, actions: Actions) => View} */
export function poolsPage(state, actions) {
    return article("Pools", null, poolTable(state, actions, "pools"));
}

/** @type {(state: State, actions: Actions, resource: string) => View} */
export function poolTable(state, actions, resource) {
    /** @param {string} key */
    const member = (key) => {
        const found = findServer(state, key);
        const health = found ? serverHealth(found.server) : "unknown";
        return status(health, [serverLink(key), health !== "ok" && Reflect.get(HEALTH_WORDS, health)]);
    };
    return pagedTable(state, actions, resource, "pools", [
        ["Pool", (pool) => pool.name],
        ["Servers", (pool) => h("span", { class: "tools" }, pool.instances.map(member))],
        ["Maximum lag", (pool) => (pool.lagSeconds === null ? "unknown" : seconds(pool.lagSeconds))],
        ["Expires", (pool) => time(pool.expiresAt)],
    ]);
}
