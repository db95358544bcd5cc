/** The last hour of replication lag, as one small chart per replica. */
/** @import { Actions, Cluster, View } from "../types.js" */
import { path } from "../api.js";
import { h, lazy } from "../dom.js";
import { byName, seconds } from "../format.js";
import { loaded, section, serverLink } from "./widgets.js";

const REFRESH_MS = 15_000;
const MAX_CHARTS = 12;
const WIDTH = 240;
const HEIGHT = 40;
/** The smallest top of the scale, so that a lag of one second does not fill a chart. */
const MIN_SCALE_SECONDS = 10;

/** @typedef {{server: string, lagSeconds: (number | null)[]}} Series */

/**
 * @param {Cluster} cluster
 * @param {Actions} actions
 * @param {string} [server] shows only this replica
 */
export function lagSection(cluster, actions, server) {
    // A promoted server still has a history as a replica. The names are joined, because lazy() compares by identity.
    const replicas = cluster.servers
        .filter(({ key, replication }) => replication && (!server || key === server))
        .map(({ key }) => key)
        .join(" ");
    if (!replicas) {
        return null;
    }
    const resource = actions.load(path`clusters/${cluster.name}/lag`, REFRESH_MS);
    return section(
        "Replication lag in the last hour",
        loaded(resource, ({ servers }) => lazy("lag", charts, servers, replicas)),
    );
}

/** @type {(all: Series[], replicas: string) => View} */
function charts(all, replicas) {
    const keys = new Set(replicas.split(" "));
    const measured = all
        .filter((series) => keys.has(series.server))
        .map((series) => ({ ...series, peak: Math.max(-1, ...series.lagSeconds.map((lag) => lag ?? -1)) }))
        .filter(({ peak }) => peak >= 0)
        .sort((a, b) => b.peak - a.peak || byName(a.server, b.server));
    const scale = Math.max(MIN_SCALE_SECONDS, measured[0]?.peak ?? 0);
    const shown = measured.slice(0, MAX_CHARTS).map((series) => chart(series, scale));
    const others = `These ${MAX_CHARTS} of ${measured.length} replicas had the highest lag. Each server's page has its chart.`;
    return h(
        "div",
        { class: "stack" },
        shown.length > 0 ? h("div", { class: "lag-charts" }, shown) : h("p", { class: "hint" }, "No lag measured yet."),
        measured.length > MAX_CHARTS && h("p", { class: "hint" }, others),
    );
}

/** @type {(series: Series & {peak: number}, scale: number) => View} */
function chart({ server, lagSeconds, peak }, scale) {
    const latest = lagSeconds.filter((lag) => lag !== null).pop() ?? 0;
    const label = `Lag of ${server} in the last hour: at most ${seconds(peak)}, last measured ${seconds(latest)}`;
    const { line, area } = lagPaths(lagSeconds, scale);
    return h(
        "figure",
        { key: server, class: "lag-chart panel" },
        h("figcaption", null, serverLink(server), h("span", { class: "lag-peak" }, `peak ${seconds(peak)}`)),
        h(
            "svg",
            { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: "none", role: "img", "aria-label": label },
            h("path", { class: "lag-axis", d: `M0 ${HEIGHT}H${WIDTH}` }),
            h("path", { class: "lag-area", d: area }),
            h("path", { class: "lag-line", d: line }),
        ),
        h("p", { class: "lag-times", "aria-hidden": "true" }, h("span", null, "1 h ago"), h("span", null, "now")),
    );
}

/**
 * Draws each value as a step. An unknown value leaves a gap, so it cannot be mistaken for no lag.
 * @type {(values: (number | null)[], scale: number) => {line: string, area: string}}
 */
export function lagPaths(values, scale) {
    const x = (/** @type {number} */ index) => Number(((WIDTH * index) / values.length).toFixed(1));
    let line = "";
    let area = "";
    values.forEach((lag, i) => {
        if (lag !== null) {
            const y = Number((HEIGHT * (1 - lag / scale)).toFixed(1));
            line += `${i > 0 && values[i - 1] !== null ? "V" : `M${x(i)} `}${y}H${x(i + 1)}`;
            area += lag > 0 ? `M${x(i)} ${HEIGHT}V${y}H${x(i + 1)}V${HEIGHT}Z` : "";
        }
    });
    return { line, area };
}
