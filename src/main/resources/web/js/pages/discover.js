/** Adds a cluster and checks the topology account's privileges. An empty installation starts here. */
/** @import { Actions, Cluster, State, View } from "../types.js" */
import { findCluster } from "../clusters.js";
import { DISCOVER } from "../commands/fleet.js";
import { h } from "../dom.js";
import { count } from "../format.js";
import { clusterHref } from "../route.js";
import { findingList, serverStatus } from "../views/findings.js";
import { article, callout, commandButton, section, serverLink, table } from "../views/widgets.js";

/** @type {(state: State, actions: Actions) => View} */
export function discoverPage(state, actions) {
    return article(
        state.clusters.size === 0 && !state.route.name ? "No clusters yet" : "Discover",
        null,
        h(
            "div",
            { class: "panel stack welcome" },
            h("p", null, "Name any server of a cluster. Quorate finds the others and checks its privileges on each."),
            h("p", { class: "hint" }, "The account in MySQLTopologyUser needs the grants in docs/prepare-servers.md."),
            h(
                "p",
                null,
                commandButton(state, actions, DISCOVER, "Discover a server") || "You may not discover servers.",
            ),
        ),
        state.route.name && result(state, actions),
    );
}

/** @type {(state: State, actions: Actions) => View} */
function result(state, actions) {
    const cluster = findCluster(state, state.route.name);
    if (!cluster) {
        return h("p", { class: "hint loading" }, `Waiting for the first probe of ${state.route.name}…`);
    }
    return section(
        `Found ${count(cluster.servers.length, "server", "servers")}`,
        table(
            "servers",
            [
                ["Server", (server) => serverLink(server.key)],
                ["Source", (server) => serverLink(server.above)],
                ["Version", (server) => server.version],
                ["Status", (server) => [serverStatus(state, server.key), " ", server.failure]],
            ],
            cluster.servers,
        ),
        grants(state, cluster, actions),
        h("p", null, h("a", { class: "open-cluster", href: clusterHref(cluster) }, "Open the cluster")),
    );
}

/** @type {(state: State, cluster: Cluster, actions: Actions) => View} */
function grants(state, cluster, actions) {
    const missing = cluster.findings.filter(({ code }) => code === "missing_privileges");
    return missing.length > 0
        ? h("div", { class: "panel server-findings" }, findingList(state, missing, cluster, actions))
        : callout("ok", "No missing grants were detected on the reachable servers.");
}
