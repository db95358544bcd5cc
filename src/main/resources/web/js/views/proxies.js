/** A cluster's proxies, and where they send connections. */
/** @import { Actions, Cluster, Json, View } from "../types.js" */
import { path } from "../api.js";
import { h } from "../dom.js";
import { sentence } from "../format.js";
import { loaded, section, serverLinks, status, table } from "./widgets.js";

/** @type {Record<string, string>} */
const TONES = { ok: "ok", held: "recovering" };

/** @param {string[] | null} keys */
function servers(keys) {
    return keys ? (serverLinks(keys) ?? "none") : "unknown";
}

/**
 * Renders nothing for a cluster without proxies.
 * @type {(cluster: Cluster, actions: Actions) => View}
 */
export function proxySection(cluster, actions) {
    const resource = actions.load(path`clusters/${cluster.id ?? cluster.name}/proxies`);
    /** @param {{items: Json[]}} page */
    const proxyTable = ({ items }) =>
        table(
            "proxies",
            [
                ["Proxy", ({ name, type, address }) => h("bdi", { title: address }, `${name} (${type})`)],
                ["State", ({ condition }) => status(TONES[condition] ?? "failing", condition)],
                ["Writes to", ({ writers }) => servers(writers)],
                ["Reads from", ({ readers }) => servers(readers)],
                ["Problem", ({ problem }) => problem && sentence(problem)],
            ],
            items,
        );
    const hasProxies = resource.data?.items.length > 0;
    return hasProxies && h("div", { key: "proxies" }, section("Proxies", loaded(resource, proxyTable)));
}
