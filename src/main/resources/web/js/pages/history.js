/** Recoveries, failure detections and the audit log. */
/** @import { Actions, Json, State, View } from "../types.js" */
/** @import { Column } from "../views/widgets.js" */
import { cursorOf, path, withQuery } from "../api.js";
import { acknowledge } from "../commands/fleet.js";
import { h } from "../dom.js";
import { codeLabel, inOwnTime, span } from "../format.js";
import { recoveryHref } from "../route.js";
import { recoveryCards } from "../views/recovery.js";
import { timeline } from "../views/timeline.js";
import {
    article,
    bullets,
    callout,
    clusterLink,
    commandButton,
    facts,
    filters,
    loaded,
    pagedTable,
    section,
    serverLink,
    serverLinks,
    status,
    time,
} from "../views/widgets.js";
import { readCost, readRecovery } from "../wire.js";

/** @type {Column[]} */
const FAILURE = [
    ["Cluster", ({ failure }) => clusterLink(failure)],
    ["Server", ({ failure }) => serverLink(failure.instance)],
    ["Cause", cause],
];

/** @param {Json} row a recovery or a detection */
function cause({ failure, label }) {
    return h("span", { title: failure.description }, label ?? codeLabel(failure.code ?? "unknown"));
}

/** @type {(state: State, actions: Actions) => View} */
export function recoveriesPage(state, actions) {
    /** @type {Json[]} */
    const blocked = actions.load("recoveries/blocked").data?.items ?? [];
    return article(
        "Recoveries",
        filters(state, [
            ["cluster", "Cluster"],
            ["instance", "Server"],
            ["state", "State", ["running", "successful", "failed"]],
        ]),
        blocked.map((b) => callout("warning", "The recovery of ", serverLink(b.instance), ` is blocked: ${b.reason}`)),
        recoveryTable(state, actions, "recoveries"),
    );
}

/** @type {(state: State, actions: Actions, resource: string) => View} */
export function recoveryTable(state, actions, resource) {
    /** @param {Json} row */
    const acknowledgement = ({ uid, failure, needsAcknowledgement, acknowledgement: by }) => {
        const command = acknowledge(uid, failure.instance, failure.clusterAlias || failure.cluster);
        return by
            ? `${by.owner}: ${by.comment}`
            : needsAcknowledgement && (commandButton(state, actions, command) || "no");
    };
    return pagedTable(state, actions, resource, "recoveries", [
        ["ID", (row) => row.id],
        ["Started", (row) => h("a", { href: recoveryHref(row.uid) }, time(row.startedAt))],
        ["Cost", costOf],
        ["Result", resultOf],
        ...FAILURE,
        ["Promoted", ({ result, failure }) => result?.successor !== failure.instance && serverLink(result?.successor)],
        ["Writes unavailable", (row) => Number.isFinite(row.writeOutageMillis) && span(row.writeOutageMillis)],
        ["Acknowledged", acknowledgement],
    ]);
}

/** @param {Json} recovery */
function resultOf({ result, cost }) {
    if (!result) {
        return status("recovering", "Running");
    }
    if (!result.isSuccessful) {
        const hasPromoted = result.successor && readCost(cost);
        return hasPromoted ? status("warning", "Promoted, with errors") : status("failing", "Failed");
    }
    return status("ok", "Succeeded");
}

/** @param {Json} recovery */
function costOf(recovery) {
    const cost = readCost(recovery.cost);
    return cost && h("span", { title: cost.summary }, status(cost.tone, cost.label));
}

/** @param {Json} recovery */
function costCallout(recovery) {
    const cost = readCost(recovery.cost);
    return cost && callout(cost.tone, `${cost.summary}.`);
}

/** @type {(state: State, actions: Actions) => View} */
export function recoveryPage(state, actions) {
    const { name } = state.route;
    const content = /^\d+$/.test(name) ? byNumber(state, actions, Number(name)) : details(state, actions, name);
    return article("Recovery", null, content);
}

/**
 * orchestrator's links name a recovery by its number.
 * @type {(state: State, actions: Actions, id: number, cursor?: string) => View}
 */
function byNumber(state, actions, id, cursor) {
    return loaded(actions.load(withQuery("recoveries", { limit: "1000", cursor }), 60_000), ({ items, next }) => {
        const found = items.find((/** @type {Json} */ row) => row.id === id);
        if (found) {
            return details(state, actions, found.uid);
        }
        return next ? byNumber(state, actions, id, cursorOf(next)) : callout("warning", `There is no recovery ${id}.`);
    });
}

/** @type {(state: State, actions: Actions, uid: string) => View} */
function details(state, actions, uid) {
    const live = state.recoveries.get(uid);
    return loaded(actions.load(path`recoveries/${uid}`), (row) => [
        costCallout(row),
        facts([
            ["ID", row.id],
            ["Result", resultOf(row)],
            ["Cause", cause(row)],
            ["Cluster", clusterLink(row.failure)],
            ["Changed servers", serverLinks(row.result?.participants ?? [])],
            [
                "Detection",
                row.detectionId ? h("a", { href: `#/detections/${row.detectionId}` }, row.detectionId) : null,
            ],
            ["UID", h("code", null, uid)],
        ]),
        live
            ? recoveryCards(state, [live], actions)
            : loaded(actions.load(path`recovery/${uid}`), (json) =>
                  recoveryCards(state, [readRecovery(json)], actions),
              ),
    ]);
}

/** @type {(state: State, actions: Actions) => View} */
export function detectionsPage(state, actions) {
    const id = state.route.name;
    /** @type {Column[]} */
    const columns = [
        ["Detected", (row) => h("a", { href: `#/detections/${row.id}` }, time(row.at))],
        ...FAILURE,
        ["Description", (row) => row.failure.description],
        ["Recovery", (row) => (row.recoveryUid ? h("a", { href: recoveryHref(row.recoveryUid) }, "Steps") : "none")],
    ];
    if (id) {
        columns.push(["Node", (row) => row.node]);
        const view = (/** @type {Json} */ row) => [
            facts(columns.map(([name, cell]) => [name, cell(row)])),
            section("Evidence", bullets(row.failure.evidence.map(inOwnTime)) || "none"),
        ];
        return article(`Detection ${id}`, null, loaded(actions.load(path`detections/${id}`), view));
    }
    return article(
        "Detections",
        filters(state, [
            ["cluster", "Cluster"],
            ["instance", "Server"],
        ]),
        pagedTable(state, actions, "detections", "detections", columns),
    );
}

/** @type {(state: State, actions: Actions) => View} */
export function auditPage(state, actions) {
    return article("Audit", null, timeline(state, undefined, actions));
}
