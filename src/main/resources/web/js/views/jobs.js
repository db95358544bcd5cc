/** The parts that show a job or its plan. */
/** @import { Actions, Cluster, Json, State, View } from "../types.js" */
import { path } from "../api.js";
import { h } from "../dom.js";
import { count, inOwnTime, seconds, sentence, span } from "../format.js";
import { clusterHref, jobHref } from "../route.js";
import { bullets, callout, facts, pagedTable, status, time } from "./widgets.js";

/** @type {Record<string, string>} */
const TONES = {
    running: "recovering",
    cancelling: "recovering",
    succeeded: "ok",
    done: "ok",
    passed: "ok",
    stopped: "failing",
    failed: "failing",
    paused: "warning",
    expired: "warning",
    incomplete: "warning",
    skipped: "warning",
};

/** A longer plan or job shows the steps only of the clusters that the user opens or that need attention. */
const OPEN_CLUSTERS = 3;

/** @param {string} state of a job, a step or a drill */
export function toneOf(state) {
    return TONES[state] ?? "info";
}

/** @param {Json} job */
export function jobTitle({ title }) {
    return title.charAt(0).toUpperCase() + title.slice(1);
}

/** @param {Json} job */
export function stepProgress({ doneSteps, totalSteps }) {
    return h(
        "span",
        { class: "job-progress" },
        h("progress", { max: totalSteps, value: doneSteps, "aria-label": "Finished steps" }),
        `${doneSteps} of ${count(totalSteps, "step", "steps")}`,
    );
}

/** @param {Json} schedule */
export function startTime({ at, localTime, expiresAt }) {
    return `${localTime}, at most ${seconds((Date.parse(expiresAt) - Date.parse(at)) / 1000)} late`;
}

/** @type {(alias: string, id: string) => View} */
function aliasLink(alias, id) {
    return h("a", { href: clusterHref({ name: id }) }, h("bdi", null, alias));
}

/** @type {(state: State, actions: Actions, filter?: Record<string, string>) => View} */
export function jobTable(state, actions, filter = {}) {
    const route = { ...state.route, query: { ...state.route.query, ...filter } };
    /** @param {Json} job */
    const clusters = ({ clusters, clusterIds }) => {
        const links = clusters.map((/** @type {string} */ alias, /** @type {number} */ i) =>
            aliasLink(alias, clusterIds[i]),
        );
        return links.length > 3 ? `${links.length} clusters` : h("span", { class: "tools" }, links);
    };
    return pagedTable({ ...state, route }, actions, "jobs", "jobs", [
        ["ID", (job) => job.id],
        ["Job", (job) => h("a", { href: jobHref(job.id) }, jobTitle(job))],
        ["Clusters", clusters],
        ["State", (job) => status(toneOf(job.state), job.state)],
        ["Progress", stepProgress],
        ["Start", (job) => time(job.startedAt ?? job.schedule?.at ?? job.createdAt)],
        ["Owner", (job) => h("bdi", null, job.owner)],
        ["Message", (job) => job.message && inOwnTime(job.message)],
    ]);
}

/**
 * One notice for each of the cluster's jobs that has not ended.
 * @type {(cluster: Cluster, actions: Actions) => View}
 */
export function openJobs(cluster, actions) {
    /** @type {Json[]} */
    const jobs = (cluster.id && actions.load(path`jobs?state=open&cluster=${cluster.id}`).data?.items) || [];
    const notices = jobs.map((job) =>
        callout(
            toneOf(job.state),
            h(
                "p",
                { class: "tools spread" },
                h("span", null, h("a", { href: jobHref(job.id) }, `Job ${job.id}: ${job.title}`), ` (${job.state})`),
                job.state === "scheduled" ? job.schedule.localTime : stepProgress(job),
            ),
        ),
    );
    return notices.length > 0 && h("div", { class: "stack open-jobs", key: "jobs" }, notices);
}

/** @type {(state: State, job: Json, work: Json) => View} */
export function workView(state, job, { cluster, clusterId, state: workState, message, steps, drill }) {
    const done = steps.filter((/** @type {Json} */ step) => step.state === "done").length;
    const isOpen = job.work.length <= OPEN_CLUSTERS || ["running", "waiting", "stopped"].includes(workState);
    const isRepeated = job.message?.includes(message);
    const title = h("h2", null, aliasLink(cluster, clusterId));
    return h(
        "section",
        { class: "panel stack job-cluster", key: cluster, "data-state": workState },
        h("div", { class: "tools spread" }, title, status(toneOf(workState), workState)),
        message && !isRepeated ? callout(workState === "stopped" ? "failing" : "warning", sentence(message)) : null,
        drill && drillReport(drill),
        workState !== "skipped" &&
            h(
                "details",
                { open: isOpen },
                h("summary", null, `${done} of ${count(steps.length, "step", "steps")} done`),
                h("ol", { class: "job-steps" }, steps.map((/** @type {Json} */ step) => stepView(state, step))),
            ),
    );
}

/** @type {(state: State, step: Json) => View} */
function stepView({ now, clockOffset }, { description, state, attempts, startedAt, endedAt, message }) {
    const end = state === "running" ? now + clockOffset : Date.parse(endedAt);
    const elapsed = end - Date.parse(startedAt);
    return h(
        "li",
        { "data-state": state },
        status(toneOf(state), state),
        h(
            "div",
            null,
            sentence(description),
            attempts > 1 && ` (attempt ${attempts})`,
            message && h("p", { class: "hint" }, inOwnTime(message)),
        ),
        h("span", { class: "hint" }, Number.isFinite(elapsed) && span(Math.max(0, elapsed))),
    );
}

/** @param {Json} report */
function drillReport({ verdict, longestPauseMillis, acknowledgedWrites, errors, lostRows, route }) {
    const unknown = "not measured";
    return facts([
        ["Drill", status(toneOf(verdict), verdict)],
        ["Longest write pause", longestPauseMillis === null ? unknown : span(longestPauseMillis)],
        ["Writes", acknowledgedWrites ?? unknown],
        ["Errors", errors ?? unknown],
        ["Lost rows", lostRows ?? unknown],
        ["Route", route],
    ]);
}

/** @param {Json} plan */
export function jobPlanView(plan) {
    /** @type {Json[]} */
    const clusters = plan.clusters;
    const blocked = clusters.filter(({ obstacles }) => obstacles.length > 0);
    const ready = clusters.filter(({ obstacles }) => obstacles.length === 0);
    const scope = ready.length > 1 ? ` on ${ready.length} clusters, ${plan.concurrency} at a time` : "";
    /** @type {(cluster: string, texts: string[]) => string[]} */
    const prefixed = (cluster, texts) => texts.map((text) => `${cluster}: ${text}`);
    const obstacles = blocked.flatMap((entry) => prefixed(entry.cluster, entry.obstacles));
    const notes = ready.flatMap((entry) => prefixed(entry.cluster, entry.notes));
    return [
        h("p", null, h("strong", null, jobTitle(plan) + scope)),
        plan.schedule && h("p", null, `Start time: ${startTime(plan.schedule)}.`),
        plan.canStart
            ? blocked.length > 0 && callout("warning", h("strong", null, "Left out"), bullets(obstacles))
            : callout(
                  "failing",
                  h("strong", null, "The job cannot start"),
                  bullets(blocked.length > 0 ? obstacles : [sentence(plan.refusal)]),
              ),
        notes.length > 0 && callout("warning", h("strong", null, "Notes"), bullets(notes)),
        ready.map(({ cluster, primary, steps }) =>
            h(
                "details",
                { open: ready.length <= OPEN_CLUSTERS },
                h("summary", null, `${cluster} (primary ${primary}): ${count(steps.length, "step", "steps")}`),
                h("ol", { class: "plan" }, steps.map((/** @type {string} */ step) => h("li", null, sentence(step)))),
            ),
        ),
    ];
}
