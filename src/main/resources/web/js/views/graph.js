/** The topology as cards and links. */
/** @import { Actions, Cluster, Server, View } from "../types.js" */
/** @import { Branch, Card } from "../graph.js" */
import { linkState } from "../changes.js";
import { h } from "../dom.js";
import { seconds } from "../format.js";
import { CARD, layout } from "../graph.js";
import { serverHealth } from "../health.js";
import { serverHref } from "../route.js";
import { ROLE_WORDS } from "../topology.js";
import { icon, menuButton, serverName } from "./parts.js";

const DATA_CENTER_COLOURS = 6;
const LEGEND = [
    ["runs", "replicating"],
    ["lags", "lagging"],
    ["broken", "not replicating"],
    ["unknown", "unknown"],
];

/** @type {(cluster: Cluster, selectedGroup: string, mayWrite: boolean, actions: Actions) => View} */
export function graph(cluster, selectedGroup, mayWrite, actions) {
    const { cards, width, height } = layout(cluster);
    const dataCenters = [...new Set(cluster.servers.map((server) => server.dataCenter))].filter(Boolean).sort();
    const boxes = cards.map((card) => {
        const { data, x, y } = card;
        const [server] = data.servers;
        const colour = dataCenters.indexOf(server.dataCenter) % DATA_CENTER_COLOURS;
        const props = {
            key: data.id,
            class: `card ${serverHealth(server)} ${data.role} dc-${colour}`,
            style: { translate: `${x}px ${y}px`, width: `${card.width}px`, height: `${CARD.height}px` },
        };
        if (data.role === "group") {
            const toggle = { "aria-pressed": data.id === selectedGroup, onclick: () => actions.selectGroup(data.id) };
            return h("button", { ...props, ...toggle }, lines(data, `${data.servers.length} replicas`));
        }
        return h(
            "div",
            { ...props, "data-key": server.key },
            h("a", { href: serverHref(server.key) }, lines(data, serverName(server.key))),
            mayWrite && menuButton(server.key, actions),
            mayWrite &&
                server.key === cluster.primary &&
                h("div", { class: "takeover-target" }, "Take over as primary"),
        );
    });
    const links = h(
        "svg",
        { width, height, "aria-hidden": "true" },
        cards.map((card) => link(card, cards)),
    );
    const canvas = h("div", { class: "canvas", style: { width: `${width}px`, height: `${height}px` } }, links, boxes);
    return h(
        "div",
        { class: "graph panel", role: "group", "aria-label": "Topology graph", style: { "--width": `${width}px` } },
        h("div", { class: "graph-scroll" }, canvas),
        h("p", { class: "legend" }, LEGEND.map(legendEntry)),
    );
}

/** @param {string[]} entry */
function legendEntry([state, text]) {
    const sample = h("path", { class: `edge ${state}`, d: "M0 4H22" });
    return h("span", null, h("svg", { width: 22, height: 8, "aria-hidden": "true" }, sample), ` ${text}`);
}

/** @type {(branch: Branch, name: View) => View} */
function lines({ role, servers }, name) {
    const [server] = servers;
    const notes = [
        server.hasErrantGtids && "errant GTIDs",
        server.replication && server.readOnly === false && "writable",
        server.downtime && !server.leftBehind && "downtime",
        server.maintenance && "maintenance",
        server.promotionRule !== "neutral" && server.promotionRule,
    ]
        .filter(Boolean)
        .join(", ");
    return [
        h("span", { class: "card-line card-name" }, icon(serverHealth(server)), name),
        h("span", { class: "card-line" }, h("span", { class: "card-state" }, stateText(server)), lagText(servers)),
        h(
            "span",
            { class: "card-line quiet" },
            role !== "group" && h("span", { class: `role ${role}` }, Reflect.get(ROLE_WORDS, role)),
            h("span", { class: "card-notes", title: notes }, notes),
            h("bdi", { class: "data-center" }, server.dataCenter),
        ),
    ];
}

/** @param {Server} server */
function stateText(server) {
    if (!server.reachable) {
        return server.reachable === null ? "not probed yet" : "unreachable";
    }
    if (server.replication) {
        return linkState(server);
    }
    return [server.readOnly ? "read-only" : "writable", server.groupState].filter(Boolean).join(", ");
}

/** @param {Server[]} servers */
function lagText(servers) {
    const lags = servers.filter((server) => server.reachable).flatMap((server) => server.replication?.lagSeconds ?? []);
    return lags.length > 0 && `${servers.length > 1 ? "max " : ""}lag ${seconds(Math.max(...lags))}`;
}

/**
 * The link from the card's source. For the root of a replication ring, it runs from right to left.
 * @type {(card: Card, cards: Card[]) => View}
 */
function link(card, cards) {
    const [server] = card.data.servers;
    const source = card.depth > 1 ? card.parent : cards.find((other) => other.data.id === server.above);
    if (!source) {
        return null;
    }
    const [fromX, drop] = card.depth > 1 ? [source.x + card.width, CARD.height / 2] : [source.x, CARD.height - 14];
    const toX = card.depth > 1 ? card.x : card.x + card.width;
    const [fromY, toY, middle] = [source.y + drop, card.y + drop, (fromX + toX) / 2];
    const d = `M${fromX} ${fromY}C${middle} ${fromY} ${middle} ${toY} ${toX} ${toY}`;
    const title = h("title", null, server.replication?.error ?? stateText(server));
    return h("path", { key: card.data.id, class: `edge ${edgeState(server)}`, d }, title);
}

/** @param {Server} server */
function edgeState(server) {
    if (!server.reachable) {
        return "unknown";
    }
    if (!(server.replication?.isReplicating ?? server.groupState === "ONLINE")) {
        return "broken";
    }
    return server.problems.includes("replication_lag") ? "lags" : "runs";
}
