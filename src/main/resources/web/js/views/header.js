/** The bar at the top: which node this is, who leads, how fresh the picture is. */
import { DISCOVER, switchRecoveries } from "../commands/fleet.js";
import { h } from "../dom.js";
import { ago } from "../format.js";
import { hasQuorum, isDisconnected } from "../health.js";
import { grantText, highestRole, mayRun } from "../permissions.js";
import { hasNamedUsers } from "../session.js";
import { icon } from "./parts.js";
import { button, commandButton } from "./widgets.js";

const LATE_MS = 12_000;
const THEME_WORDS = { system: "System theme", light: "Light theme", dark: "Dark theme" };
const SECTIONS = [
    ["Clusters", "", "cluster"],
    ["Servers", "servers", "server"],
    ["Recoveries", "recoveries", "recovery"],
    ["Jobs", "jobs", "job"],
    ["Detections", "detections"],
    ["Audit", "audit"],
    ["Pools", "pools"],
    ["Nodes", "nodes"],
    ["Discover", "discover"],
    ["Tokens", "tokens"],
];

export function header(state, items, actions) {
    return h(
        "header",
        { class: "bar" },
        h("a", { class: "brand", href: "#/", title: "All clusters" }, icon("mark", "brand-mark"), "Quorate"),
        navigation(state, items),
        recoverySwitch(state, actions),
        nodeFacts(state),
        connection(state, actions),
        hasNamedUsers(state.session) && signedInUser(state.session, actions),
        button("?", () => actions.dialogs.help(), { class: "plain help", "aria-label": "Keyboard shortcuts" }),
        h(
            "button",
            {
                class: "plain theme",
                type: "button",
                onclick: actions.switchTheme,
                "aria-label": `${THEME_WORDS[state.theme]}; switch`,
                title: THEME_WORDS[state.theme],
            },
            icon(state.theme),
        ),
    );
}

function signedInUser(session, actions) {
    const title = session.grants.map(grantText).join("; ");
    return h(
        "p",
        { class: "user" },
        h("bdi", { class: "user-name", title: session.user }, session.user),
        h("span", { class: "mark quiet user-role", title }, highestRole(session) ?? "no role"),
        button("Sign out", () => actions.session.signOut(), { id: "sign-out" }),
    );
}

function nodeFacts({ node, leadership }) {
    if (!node) {
        return h("p", { class: "node" });
    }
    return h(
        "p",
        { class: "node" },
        h("bdi", { class: "node-name", title: node.version ? `Version ${node.version}` : undefined }, node.name),
        " ",
        leadershipWord(leadership),
    );
}

function leadershipWord(leadership) {
    if (leadership?.isLeader) {
        return h("span", { class: "mark accent" }, "leader");
    }
    return leadership?.leader
        ? h("span", { class: "mark quiet", title: `Leader: ${leadership.leader}` }, "follower")
        : h("span", { class: "mark warning" }, "no leader");
}

function navigation(state, items) {
    const { route, session } = state;
    const isShown = { discover: mayRun(state, DISCOVER), tokens: hasNamedUsers(session) };
    const failing = items.filter((item) => item.health.word === "failing").length;
    const links = SECTIONS.filter(([, page]) => isShown[page] ?? true).map(([label, ...pages]) =>
        h(
            "a",
            { href: `#/${pages[0]}`, "aria-current": pages.includes(route.page) ? "page" : undefined },
            label,
            pages[0] === "" && failing > 0 && h("span", { class: "mark failing" }, `${failing} failing`),
        ),
    );
    return h("nav", { class: "tabs", "aria-label": "Pages" }, links);
}

function recoverySwitch(state, actions) {
    if (!state.loaded || isDisconnected(state)) {
        return null;
    }
    if (!hasQuorum(state)) {
        return h("span", { class: "mark failing" }, "Recovery: impossible");
    }
    const label = `Recovery: ${state.recoveriesEnabled ? "on" : "off"}`;
    return (
        commandButton(state, actions, switchRecoveries(!state.recoveriesEnabled), label) ||
        h("span", { class: "mark quiet" }, hasNamedUsers(state.session) ? label : "Read-only access")
    );
}

function connection({ connection: c, now }, actions) {
    const silence = now - c.lastEventAt;
    if (c.kind === "live") {
        const isLate = silence > LATE_MS;
        return h(
            "p",
            { class: `connection ${isLate ? "late" : "live"}`, title: `Last event ${ago(silence)}` },
            h("span", { class: "dot", key: "dot", "aria-hidden": "true" }),
            isLate ? `Delayed: last event ${ago(silence)}` : "Live",
        );
    }
    if (c.kind === "retrying") {
        const wait = Math.max(0, Math.ceil((c.retryAt - now) / 1000));
        return h(
            "p",
            { class: "connection lost", title: c.sentence },
            h("span", { class: "dot", key: "dot", "aria-hidden": "true" }),
            wait > 0 ? `Disconnected: retrying in ${wait} s` : "Disconnected: retrying",
            h("button", { class: "small", type: "button", onclick: actions.retryNow }, "Retry now"),
        );
    }
    return h(
        "p",
        { class: "connection late" },
        h("span", { class: "dot", key: "dot", "aria-hidden": "true" }),
        c.kind === "paused" ? "Paused" : "Connecting",
    );
}
