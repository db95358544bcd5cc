/** One cluster: how it fares and why, its topology, its recoveries. */
import { path } from "../api.js";
import { recover, takeover } from "../commands/cluster.js";
import { h } from "../dom.js";
import { recoveriesOf } from "../fleet.js";
import { count, inOwnTime, seconds, shortName } from "../format.js";
import { HEALTH_WORDS } from "../health.js";
import { recoveryTable } from "../pages/history.js";
import { poolTable } from "../pages/pools.js";
import { clusterHref } from "../route.js";
import { icon, mark, serverName } from "./parts.js";
import { policyTab } from "./policy.js";
import { readinessByCluster, readinessLine, readinessTab } from "./readiness.js";
import { recoveries } from "./recovery.js";
import { topology } from "./topology.js";
import { article, button, commandButton, section, table } from "./widgets.js";

/** The overview details this many clusters; the list has them all. */
const WORST = 12;

const TABS = [
    [
        "",
        "Topology",
        (state, cluster, actions) => [
            topology(state, cluster, actions),
            recoveries(state, recoveriesOf(state, cluster), actions),
        ],
    ],
    ["readiness", "Why and readiness", readinessTab],
    [
        "recoveries",
        "Recoveries",
        (state, { name }, actions) => recoveryTable(state, actions, path`clusters/${name}/recoveries`),
    ],
    ["policy", "Policy", policyTab],
    ["pools", "Pools", (state, { name }, actions) => poolTable(state, actions, path`clusters/${name}/pools`)],
];

export function clusterPage(state, { cluster, health, lag, title, running }, actions) {
    const [current, , view] = TABS.find(([tab]) => tab === state.route.tab) ?? TABS[0];
    const isPrimaryDown = cluster.servers.some((s) => s.key === cluster.primary && s.reachable === false);
    const tabs = TABS.map(([tab, label]) =>
        h("a", { href: clusterHref(cluster, tab), "aria-current": tab === current ? "page" : undefined }, label),
    );
    return article(
        h("bdi", null, title),
        [
            !running &&
                commandButton(state, actions, isPrimaryDown ? recover(cluster, cluster.primary) : takeover(cluster)),
            state.session.mayWrite && button("Actions", () => actions.dialogs.menu(cluster), { "data-menu": true }),
        ],
        facts(cluster, lag, title),
        verdict(cluster, health, !running && readinessLine(cluster, actions)),
        h("nav", { class: "tabs", "aria-label": "Cluster" }, tabs),
        view(state, cluster, actions),
    );
}

function facts(cluster, lag, title) {
    return h(
        "p",
        { class: "cluster-line" },
        cluster.name !== title && cluster.name !== cluster.primary
            ? h("bdi", { class: "quiet-name" }, cluster.name)
            : null,
        cluster.domain ? h("bdi", { class: "quiet-name" }, cluster.domain) : null,
        h("span", null, "primary ", cluster.primary ? serverName(cluster.primary) : "unknown"),
        h("span", null, count(cluster.servers.length, "server", "servers")),
        h("span", null, lag === null ? "lag unknown" : `maximum lag ${seconds(lag)}`),
        cluster.recoversByItself === null
            ? null
            : cluster.recoversByItself
              ? mark("quiet", "policy: automatic failover")
              : mark("quiet", "policy: manual failover", "See recoverPrimary in the policy"),
    );
}

function verdict(cluster, health, readiness) {
    return h(
        "section",
        { class: `verdict ${health.word}`, "aria-label": "Health", flash: health.word },
        h("p", { class: "verdict-word" }, icon(health.word), HEALTH_WORDS[health.word]),
        h(
            "div",
            { class: "verdict-text" },
            h("p", { class: "verdict-reason" }, health.reason),
            health.action ? h("p", { class: "verdict-action" }, health.action) : null,
            evidenceList(health.evidence),
            diagnosesBeside(cluster, health.reason),
            readiness,
        ),
    );
}

/** What else was diagnosed; the same trouble of several servers is told once. */
function diagnosesBeside(cluster, told) {
    const byText = new Map();
    for (const { code, sentence, server } of cluster.diagnoses.filter((d) => d.sentence !== told)) {
        const entry = byText.get(code + sentence) ?? { code, sentence, servers: [] };
        entry.servers.push(shortName(server));
        byText.set(code + sentence, entry);
    }
    return [...byText.values()].map(({ code, sentence, servers }) =>
        h("p", { class: "diagnosis" }, code ? h("code", null, code) : null, ` ${servers.join(", ")}: ${sentence}`),
    );
}

function evidenceList(evidence) {
    return (
        evidence.length > 0 &&
        h(
            "details",
            null,
            h("summary", null, `Evidence (${evidence.length})`),
            h(
                "ul",
                { class: "evidence" },
                evidence.map((text) => h("li", null, text)),
            ),
        )
    );
}

/** The start page of a fleet: what is wrong now, what would not fail over, and recent recoveries. */
export function overview(state, items, actions) {
    const recent = [...state.recoveries.values()].sort((a, b) => b.startedAt - a.startedAt).slice(0, 10);
    const bad = items.filter((item) => item.health.word !== "ok");
    const servers = new Set(items.flatMap((item) => item.cluster.servers.map((server) => server.key))).size;
    const readiness = readinessByCluster(actions);
    const unready = items.filter(({ cluster }) => readiness.get(cluster.name)?.state === "not_ready");
    const columns = [
        ["Cluster", ({ cluster, title }) => h("a", { href: clusterHref(cluster, "readiness") }, title)],
        ["Reason", ({ cluster }) => inOwnTime(readiness.get(cluster.name).sentence)],
    ];
    return article(
        bad.length === 0
            ? "All clusters are healthy"
            : `${count(bad.length, "cluster needs", "clusters need")} attention`,
        null,
        h("p", { class: "cluster-line" }, `${servers} servers in ${items.length} clusters`),
        h("div", { class: "worst" }, bad.slice(0, WORST).map(worst)),
        unready.length > 0 &&
            section(`Not ready (${unready.length})`, table("clusters", columns, unready.slice(0, WORST))),
        recoveries(state, recent, actions),
    );
}

function worst({ cluster, health, title }) {
    return h(
        "section",
        { class: `verdict ${health.word}`, key: cluster.name },
        h("p", { class: "verdict-word" }, icon(health.word), HEALTH_WORDS[health.word]),
        h(
            "div",
            { class: "verdict-text" },
            h(
                "p",
                { class: "verdict-reason" },
                h("a", { href: clusterHref(cluster) }, h("bdi", null, title)),
                ` ${health.reason}`,
            ),
            evidenceList(health.evidence),
        ),
    );
}
