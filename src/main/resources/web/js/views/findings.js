/** The node's findings: what is wrong, for how long, and the button that resolves it. */
/** @import { Actions, Cluster, Finding, State, View } from "../types.js" */
import { findServer } from "../clusters.js";
import { precedingCommand, resolvingCommand, resolvingPage } from "../commands/findings.js";
import { h } from "../dom.js";
import { age } from "../format.js";
import { HEALTH_WORDS, serverHealth, TONES, uncertainty } from "../health.js";
import { mayRun } from "../permissions.js";
import { icon, mark } from "./parts.js";
import { button, commandButton, status } from "./widgets.js";

/** @type {(state: State, findings: Finding[], cluster: Cluster | undefined, actions: Actions) => View} */
export function findingList(state, findings, cluster, actions) {
    const shownControls = new Set();
    const items = findings.map((finding) => {
        const { id, view } = control(state, finding, cluster, actions) ?? {};
        const isRepeated = shownControls.has(id);
        shownControls.add(id);
        // A button that performs the action makes its description unnecessary, but a link does not.
        // The description of a rejoin says what would be discarded.
        const { description, command, kind } = finding.action;
        const isPerformed = !!id && !id.startsWith("#") && (kind !== "rejoin_all" || isRepeated);
        const preceding = precedingCommand(finding);
        const isStatement = !!command && !command.startsWith("quorate-client ");
        return h(
            "li",
            { key: finding.id, class: `finding ${tone(finding)}`, "data-code": finding.code },
            icon(tone(finding)),
            h(
                "div",
                { class: "finding-text" },
                h("p", null, h("span", { class: "finding-message" }, finding.message), " ", duration(state, finding)),
                !isPerformed && description && h("p", { class: "hint" }, description),
                isStatement && h("pre", null, command),
            ),
            preceding && commandButton(state, actions, preceding),
            !isRepeated && view,
        );
    });
    return items.length > 0 && h("ul", { class: "findings" }, items);
}

/** @param {Finding} finding */
function tone({ severity }) {
    return Reflect.get(TONES, severity) ?? "unknown";
}

/** @type {(state: State, finding: Finding) => View} */
function duration({ now, clockOffset }, { since, isSilenced }) {
    return [
        since !== null && h("span", { class: "finding-age" }, `for ${age(Math.max(1000, now + clockOffset - since))}`),
        isSilenced && [" ", mark("quiet", "silenced", "A downtime silences this finding")],
    ];
}

/**
 * @type {(state: State, finding: Finding, cluster: Cluster | undefined, actions: Actions)
 *     => {id: string, view: View} | undefined}
 */
function control(state, finding, cluster, actions) {
    const command = resolvingCommand(finding, cluster);
    if (command && mayRun(state, command)) {
        const label = finding.action.failover && command.unblocks ? `${command.label} and fail over` : command.label;
        const props = { class: "small strong", "data-command": command.id, title: finding.action.description };
        return {
            id: `${command.id} ${command.subject}`,
            view: button(label, () => actions.dialogs.open(command), props),
        };
    }
    const page = resolvingPage(finding, cluster);
    return page && page.href !== location.hash
        ? { id: page.href, view: h("a", { class: "button", href: page.href }, page.label) }
        : undefined;
}

/**
 * A server's state for a table cell: its worst finding, or one word.
 * @type {(state: State, key: string) => View}
 */
export function serverStatus(state, key) {
    const server = findServer(state, key)?.server;
    const health = server ? serverHealth(server) : "unknown";
    const word = health === "ok" && uncertainty(state) ? "unknown" : health;
    const finding = health === "ok" ? undefined : server?.findings[0];
    return status(word, finding?.message ?? Reflect.get(HEALTH_WORDS, word));
}
