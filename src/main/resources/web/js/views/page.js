/** The frame of every page: header, notices, the routed content and the event log. */
import { h, lazy } from "../dom.js";
import { ago, sentence } from "../format.js";
import { isDisconnected, uncertainty } from "../health.js";
import { discoverPage } from "../pages/discover.js";
import { auditPage, detectionsPage, recoveriesPage, recoveryPage } from "../pages/history.js";
import { jobPage, jobsPage } from "../pages/jobs.js";
import { nodesPage } from "../pages/nodes.js";
import { poolsPage } from "../pages/pools.js";
import { serverPage, serversPage } from "../pages/server.js";
import { signInPage } from "../pages/sign-in.js";
import { tokensPage } from "../pages/tokens.js";
import { mustSignIn } from "../session.js";
import { clusterPage, overview } from "./cluster.js";
import { clusterList, judgedClusters } from "./clusters.js";
import { findingList } from "./findings.js";
import { header } from "./header.js";
import { eventLog } from "./log.js";
import { icon } from "./parts.js";
import { article, button } from "./widgets.js";

const PAGES = new Map([
    ["servers", serversPage],
    ["server", serverPage],
    ["recoveries", recoveriesPage],
    ["recovery", recoveryPage],
    ["jobs", jobsPage],
    ["job", jobPage],
    ["detections", detectionsPage],
    ["audit", auditPage],
    ["pools", poolsPage],
    ["nodes", nodesPage],
    ["tokens", tokensPage],
    ["discover", discoverPage],
]);

export function page(state, shown, actions) {
    const { route, session } = state;
    if (mustSignIn(session)) {
        return signInPage(state, actions);
    }
    const items = judgedClusters(state);
    const hasList = items.length > 1 && ["", "cluster"].includes(route.page);
    const classes = ["page", route.page ? "one" : "all", !hasList && "single", uncertainty(state) && "uncertain"];
    return h(
        "div",
        // Lazy views cache shortened host names; a new key discards them.
        { class: classes.filter(Boolean).join(" "), key: session.hiddenHostText },
        h("a", { class: "skip", href: "#main", onclick: skipToMain }, "Skip to the content"),
        header(state, items, actions),
        notices(state, actions),
        hasList && clusterList(state, items, shown, actions),
        h(
            "main",
            { id: "main", tabindex: "0", key: `${route.page}/${route.name}` },
            content(state, items, shown, actions),
        ),
        lazy("log", eventLog, state.log, state.logOpen, actions),
    );
}

function content(state, items, shown, actions) {
    const { page: name, name: subject } = state.route;
    if (!state.loaded) {
        return h("p", { class: "empty loading" }, "Loading…");
    }
    if (shown) {
        return clusterPage(
            state,
            items.find((item) => item.cluster === shown),
            actions,
        );
    }
    if (name === "") {
        return items.length === 0 ? discoverPage(state, actions) : overview(state, items, actions);
    }
    const missing =
        name === "cluster" ? `No cluster, alias or server is named ${subject}. ` : "There is no such page. ";
    return (
        PAGES.get(name)?.(state, actions) ??
        article("Not found", null, h("p", null, missing, h("a", { href: "#/" }, "All clusters")))
    );
}

/** Called while the page is connected too, so that it knows the other nodes when it needs them. */
function lastContact({ connection, now, session }, actions) {
    const raft = session.hasRaft ? actions.load("raft", 60_000).data : undefined;
    const links = (raft?.members ?? [])
        .filter(({ id, httpUri }) => id !== raft.self && /^https?:\/\//.test(httpUri ?? ""))
        .map(({ httpUri }) => [" ", h("a", { class: "button", href: httpUri + location.hash }, httpUri)]);
    return [
        h("span", { class: "data-age" }, `Last update: ${ago(now - connection.lastEventAt)}.`),
        links.length > 0 && [" Other nodes:", links],
    ];
}

function skipToMain(event) {
    event.preventDefault();
    document.getElementById("main").focus();
}

function notices(state, actions) {
    const notice = (tone, text, tool) => h("p", { class: `notice ${tone}` }, icon(tone), h("span", null, text), tool);
    const findings = (severity) => {
        const list = findingList(
            state,
            state.serviceFindings.filter((finding) => finding.severity === severity),
            undefined,
            actions,
        );
        return list && h("div", { class: `notice ${severity}`, key: severity }, list);
    };
    const lost = h(
        "p",
        { class: "notice critical disconnected", key: "disconnected", role: "alert" },
        icon("failing"),
        h(
            "span",
            null,
            h("strong", null, `${sentence(state.connection.sentence)}.`),
            " The data may be out of date, and it is unknown whether a failover is possible. ",
            lastContact(state, actions),
        ),
    );
    return h(
        "section",
        { class: "notices", "aria-label": "Notices" },
        isDisconnected(state) && lost,
        findings("critical"),
        findings("warning"),
        state.session.message && notice("info", state.session.message),
        state.failure && notice("failing", state.failure, button("Dismiss", actions.dismissFailure)),
    );
}
