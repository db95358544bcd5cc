/** The graph and the table of a cluster, with the servers that a recovery left behind. */
/** @import { Actions, Cluster, Server, State, View } from "../types.js" */
import { linkState } from "../changes.js";
import { h, lazy } from "../dom.js";
import { layout } from "../graph.js";
import { mayOperate } from "../permissions.js";
import { graph } from "./graph.js";
import { tree } from "./tree.js";
import { button } from "./widgets.js";

/** @type {(state: State, cluster: Cluster, actions: Actions) => View} */
export function topology(state, cluster, actions) {
    const group = layout(cluster).cards.find((card) => card.data.id === state.group)?.data.servers;
    const words = state.serverFilter.toLowerCase().split(/\s+/).filter(Boolean);
    const matches = (group ?? cluster.servers).filter((server) => words.every((word) => text(server).includes(word)));
    const isFiltered = group !== undefined || words.length > 0;
    const mayWrite = mayOperate(state, cluster);
    const clear = () => {
        actions.filterServers("");
        actions.selectGroup("");
    };
    const head = h(
        "div",
        { class: "topology-head" },
        h("h2", null, "Topology"),
        mayWrite && h("p", { class: "hint" }, "Drag a replica to move it, or focus it and press m."),
        isFiltered && button(`${matches.length} of ${cluster.servers.length} servers: show all`, clear),
        h("input", {
            type: "search",
            "aria-label": "Filter the table by name, data center, version or state",
            placeholder: "Filter servers",
            value: state.serverFilter,
            oninput: (/** @type {{target: HTMLInputElement}} */ event) => actions.filterServers(event.target.value),
        }),
    );
    return h(
        "section",
        { class: "stack", key: "topology" },
        head,
        h(
            "div",
            { class: "topology-views" },
            lazy("graph", graph, cluster, state.group, mayWrite, actions),
            h("div", { class: "topology" }, tree(state, cluster, isFiltered ? new Set(matches) : null, actions)),
        ),
    );
}

/** @param {Server} server */
function text(server) {
    const { key, alias, dataCenter, version } = server;
    const messages = server.findings.map((finding) => finding.message);
    return [key, alias, dataCenter, version, linkState(server), ...messages].join(" ").toLowerCase();
}
