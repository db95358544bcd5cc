/** The banner of a cluster: its health, the findings that decide it, and the other findings on request. */
/** @import { Actions, Cluster, Finding, State, View } from "../types.js" */
import { h } from "../dom.js";
import { count } from "../format.js";
import { HEALTH_WORDS } from "../health.js";
import { findingList } from "./findings.js";
import { icon } from "./parts.js";
import { bullets } from "./widgets.js";

/** More would fill a phone's screen. */
const MAX_LEADING_FINDINGS = 2;
/** A failover explains the other findings, so it is shown until someone acknowledges it, whatever its severity. */
const FAILOVER_CODES = ["commits_lost", "recovery_failed", "recovery_unacknowledged"];

/**
 * @typedef {{cluster: Cluster, health: {word: string, reason: string, findings: Finding[]}}} AssessedCluster
 * @type {(state: State, item: AssessedCluster, actions: Actions, parts: {title?: View, footer?: View}) => View}
 */
export function verdict(state, { cluster, health }, actions, { title, footer }) {
    const worst = health.findings.slice(0, MAX_LEADING_FINDINGS);
    const failover = cluster.findings.find(({ code }) => FAILOVER_CODES.includes(code));
    const repair = cluster.findings.find(({ action, isSilenced }) => action.kind === "rejoin_all" && !isSilenced);
    // In these states the banner's line explains the state, and a finding would replace that line.
    const keepsReason = ["recovering", "unknown"].includes(health.word);
    const added = [failover, repair].flatMap((finding) => (finding && !keepsReason ? [finding] : []));
    const leading = [...new Set([...worst, ...added])];
    const others = cluster.findings.filter((finding) => !leading.includes(finding));
    const summary = [
        others.length > 0 && count(others.length, ...otherNoun(leading.length > 0)),
        cluster.evidence.length > 0 && (others.length > 0 ? "evidence" : "Evidence"),
    ].filter(Boolean);
    const details = h(
        "details",
        null,
        h("summary", null, summary.join(", ")),
        findingList(state, others, cluster, actions),
        cluster.evidence.length > 0 && h("div", { class: "evidence" }, bullets(cluster.evidence)),
    );
    const word = Reflect.get(HEALTH_WORDS, health.word);
    return h(
        "section",
        { class: `verdict ${health.word}`, key: cluster.name, flash: health.word },
        h("p", { class: "verdict-word" }, icon(health.word), word),
        h(
            "div",
            { class: "verdict-text" },
            title && h("p", { class: "verdict-title" }, title),
            findingList(state, leading, cluster, actions) || h("p", { class: "verdict-reason" }, health.reason),
            h("div", { class: "verdict-foot" }, summary.length > 0 && details, footer),
        ),
    );
}

/** @type {(hasLeading: boolean) => [string, string]} */
function otherNoun(hasLeading) {
    return hasLeading ? ["more finding", "more findings"] : ["finding", "findings"];
}
