/** Whether a cluster would be recovered, and why a current failure is or is not being recovered. */
/** @import { Actions, Cluster, Json, State, View } from "../types.js" */
import { path } from "../api.js";
import { recover, recoverySteps } from "../commands/cluster.js";
import { h } from "../dom.js";
import { codeLabel, inOwnTime, span } from "../format.js";
import { uncertainty } from "../health.js";
import { clusterHref } from "../route.js";
import { stepList } from "./plan.js";
import { tallyView } from "./votes.js";
import { bullets, callout, commandButton, facts, loaded, section, serverLink, status, table } from "./widgets.js";

/** @type {Record<string, [string, string]>} */
const STATES = {
    ready: ["ok", "Ready to fail over"],
    undecided: ["warning", "Failover undecided"],
    not_ready: ["warning", "Not ready"],
    left_alone: ["unknown", "In downtime"],
};

/** @type {Record<string, [string, string]>} */
const RESULTS = {
    pass: ["ok", "Passed"],
    fail: ["failing", "Failed"],
    unknown: ["unknown", "Undecided"],
    not_reached: ["info", "Not reached"],
};

/** @type {Record<string, [string, string]>} */
const OUTCOMES = {
    automatic: ["ok", "Automatic"],
    needs_operator: ["warning", "Needs a person"],
    loses_commits: ["warning", "Loses commits"],
};

/** @type {(actions: Actions) => Map<string, Json>} */
export function readinessByCluster(actions) {
    /** @type {Json[]} */
    const summaries = actions.load("readiness", 10_000).data?.clusters ?? [];
    return new Map(summaries.map((summary) => [summary.cluster, summary]));
}

/** @param {string | undefined} state */
export function readinessStatus(state) {
    return state ? status(...(STATES[state] ?? ["unknown", state])) : null;
}

/** @type {(cluster: Cluster, actions: Actions) => View} */
export function readinessLine(cluster, actions) {
    const summary = actions.load(path`clusters/${cluster.name}/readiness`).data?.summary;
    return h(
        "p",
        { class: "readiness tools", "data-state": summary?.state },
        readinessStatus(summary?.state),
        h("a", { href: clusterHref(cluster, "readiness") }, "Checks"),
    );
}

/** @type {(state: State, cluster: Cluster, actions: Actions) => View} */
export function readinessTab(state, cluster, actions) {
    const readiness = actions.load(path`clusters/${cluster.name}/readiness`);
    const doubt = uncertainty(state);
    /** @type {Json[]} */
    const intermediates = readiness.data?.intermediates ?? [];
    /** @param {Json} failure */
    const withPlan = (failure) => outlook({ ...failure, steps: recoverySteps(readiness.data, failure.instance) });
    /** @param {Json} failure */
    const current = (failure) =>
        failure.instance === cluster.primary || cluster.servers.some(({ above }) => above === failure.instance)
            ? section(
                  ["Current failure: ", codeLabel(failure.code), " on ", serverLink(failure.instance)],
                  h("p", null, commandButton(state, actions, recover(cluster, failure.instance))),
                  withPlan(failure),
              )
            : h(
                  "details",
                  null,
                  h("summary", null, `${failure.instance}: ${codeLabel(failure.code)}`),
                  outlook(failure),
              );
    return [
        doubt
            ? callout("failing", `${doubt} The checks below do not take this into account.`)
            : loaded(readiness, ({ summary, survival, catchUpSeconds }) => [
                  summaryView({ ...summary, catchUpSeconds }),
                  survivalView(survival ?? []),
              ]),
        loaded(actions.load(path`clusters/${cluster.name}/why`), (why) => [
            remarksView(why),
            why.votes?.map(tallyView),
            why.failures.map(current),
            why.primary && section("If the primary fails now", withPlan(why.primary)),
        ]),
        intermediates.map((source) =>
            h("details", null, h("summary", null, `If ${source.instance} fails now`), outlook(source)),
        ),
    ];
}

/**
 * Leaves out the remarks that repeat a finding, because the page shows the findings.
 * @param {Json} why
 */
function remarksView(why) {
    /** @type {string[]} */
    const messages = (why.findings ?? []).map((/** @type {Json} */ finding) => finding.message);
    /** @type {string[]} */
    const remarks = why.remarks;
    const others = remarks.filter((remark) => !messages.some((message) => remark.startsWith(message)));
    return others.length > 0 && callout("info", bullets(others.map(inOwnTime)));
}

/** @param {number} milliseconds */
function stallWait(milliseconds) {
    return milliseconds === 0 ? "once its replicas confirm the failure" : `after at least ${span(milliseconds)}`;
}

/** @param {Json} summary */
function summaryView({ state, sentence, remedy, risk, stall, warnings, lastDrill, catchUpSeconds }) {
    return [
        facts([
            ["Readiness", readinessStatus(state)],
            ["Summary", inOwnTime(sentence)],
            ["Remedy", remedy && h("code", null, remedy)],
            ["Data at risk", risk],
            ["Catch-up", catchUpSeconds === 0 ? "Under 1 s" : catchUpSeconds && `Lags by ${catchUpSeconds} s`],
            ["Hung primary", stall && `Replaced ${stallWait(stall.waitMilliseconds)}: ${stall.reason}`],
            ["Last drill", lastDrill && inOwnTime(`${lastDrill.startedAt}, job ${lastDrill.job}, ${lastDrill.sentence}`)],
        ]),
        warnings.length > 0 && callout("warning", bullets(warnings.map((/** @type {Json} */ w) => w.sentence))),
    ];
}

/** @param {Json} failure */
function failedParts({ dataCenter, servers, nodes }) {
    const parts = [...servers, ...nodes.map((/** @type {string} */ node) => `node ${node}`)].join(", ");
    return dataCenter ? `Data center ${dataCenter}: ${parts}` : parts;
}

/** @param {Json[]} failures */
function survivalView(failures) {
    return (
        failures.length > 0 &&
        section(
            "What the cluster survives",
            table(
                "combined failures",
                [
                    ["Failure", failedParts],
                    ["Outcome", (f) => h("span", { "data-outcome": f.outcome }, status(...OUTCOMES[f.outcome]))],
                    ["Reason", (f) => [inOwnTime(f.reason), f.remedy && h("pre", null, f.remedy)]],
                ],
                failures,
            ),
        )
    );
}

/** @param {Json} failure */
function outlook({ checks, candidates, losses, left, steps }) {
    const lost = [...losses, ...left.map((/** @type {Json} */ l) => `${l.instance} is left behind: ${l.reason}`)];
    return h(
        "div",
        { class: "stack" },
        lost.length > 0 && callout("warning", bullets(lost)),
        table(
            "checks",
            [
                ["Result", (c) => h("span", { "data-gate": c.gate, class: c.result }, status(...RESULTS[c.result]))],
                ["Check", (c) => c.question],
                ["Observed", (c) => [inOwnTime(c.seen), c.remedy && h("pre", null, c.remedy)]],
                ["Set by", (c) => c.setBy && h("code", null, c.setBy)],
            ],
            [...checks].sort((a, b) => Number(b.result === "fail") - Number(a.result === "fail")),
        ),
        candidates.length > 0 &&
            table(
                "candidates",
                [
                    ["Candidate", (c) => serverLink(c.instance)],
                    ["Result", (c) => (c.isChosen ? status("ok", "Chosen") : c.isBarred ? "Excluded" : "Eligible")],
                    ["Reasons", (c) => c.reasons.join("; ")],
                ],
                candidates,
            ),
        steps.length > 0 && h("details", null, h("summary", null, "Recovery plan"), stepList(steps)),
    );
}
