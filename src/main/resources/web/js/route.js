/** The URL fragment selects the view: "#/<page>/<name>/<tab>?<query>". */
/** @import { Route } from "./types.js" */
import { path } from "./api.js";

/** @type {(hash: string) => Route} */
export function parseRoute(hash) {
    const [location, ...query] = hash.replace(/^#\/?/, "").split("?");
    const [page, name = "", tab = ""] = location.split("/").map(decode);
    return { page, name, tab, query: Object.fromEntries(new URLSearchParams(query.join("?"))) };
}

/** @param {string} text */
function decode(text) {
    try {
        return decodeURIComponent(text);
    } catch {
        return text;
    }
}

/**
 * Uses the alias, which survives a failover, unless several clusters have it.
 * @param {{name: string, alias?: string, sharesAlias?: boolean}} cluster
 */
export function clusterHref({ name, alias, sharesAlias }, tab = "") {
    return path`#/cluster/${alias && !sharesAlias ? alias : name}` + (tab && `/${tab}`);
}

/** @param {string} key */
export function serverHref(key) {
    return path`#/server/${key}`;
}

/** @param {string} uid */
export function recoveryHref(uid) {
    return path`#/recovery/${uid}`;
}

/** @param {number} id */
export function jobHref(id) {
    return `#/job/${id}`;
}
