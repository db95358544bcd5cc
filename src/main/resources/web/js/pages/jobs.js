/** The list of jobs, and one job with its progress. */
/** @import { Actions, Command, Json, State, View } from "../types.js" */
import { path } from "../api.js";
import { fleetJobCommands, jobControls } from "../commands/jobs.js";
import { h } from "../dom.js";
import { inOwnTime, sentence } from "../format.js";
import { hasRole } from "../permissions.js";
import { jobTable, jobTitle, startTime, stepProgress, toneOf, workView } from "../views/jobs.js";
import { article, button, callout, facts, filters, loaded, time } from "../views/widgets.js";

const REFRESH_MS = 1000;
const STATES = ["open", "scheduled", "running", "paused", "stopped", "succeeded", "failed", "cancelled", "expired"];

/** @type {(actions: Actions, commands: Command[]) => View} */
function buttons(actions, commands) {
    return commands.map((command) =>
        button(command.label, () => actions.dialogs.open(command), { key: command.id, "data-command": command.id }),
    );
}

/** @type {(state: State, actions: Actions) => View} */
export function jobsPage(state, actions) {
    const mayStart = [...state.clusters.values()].some(({ alias }) => hasRole(state.session, "operator", alias));
    return article(
        "Jobs",
        mayStart && buttons(actions, fleetJobCommands()),
        filters(state, [
            ["cluster", "Cluster"],
            ["state", "State", STATES],
        ]),
        jobTable(state, actions),
    );
}

/** @type {(state: State, actions: Actions) => View} */
export function jobPage(state, actions) {
    const id = state.route.name;
    const resource = actions.load(path`jobs/${id}`, REFRESH_MS);
    const job = resource.data;
    const mayControl = job?.clusters.every((/** @type {string} */ alias) => hasRole(state.session, "operator", alias));
    return article(
        job ? `Job ${id}: ${jobTitle(job)}` : `Job ${id}`,
        mayControl && buttons(actions, jobControls(job)),
        loaded(resource, () => [
            summary(job),
            details(job),
            job.work.map((/** @type {Json} */ work) => workView(state, job, work)),
        ]),
    );
}

/** @param {Json} job */
function summary(job) {
    const isFinishing = job.isWorking && ["paused", "stopped"].includes(job.state);
    const isPartial = job.work.some(
        (/** @type {Json} */ work) => work.state === "skipped" || (work.drill && work.drill.verdict !== "passed"),
    );
    const state = h("strong", { class: "job-state" }, job.state);
    return h(
        "div",
        { "data-job-state": job.state },
        callout(
            job.state === "succeeded" && isPartial ? "warning" : toneOf(job.state),
            h("p", { class: "tools spread" }, state, stepProgress(job)),
            job.message && h("p", null, sentence(inOwnTime(job.message))),
            isFinishing && h("p", null, "The job is finishing the work that it has begun."),
        ),
    );
}

/** @param {Json} job */
function details({ owner, reason, schedule, concurrency, clusters, createdAt, startedAt, endedAt }) {
    return facts([
        ["Requested", [time(createdAt), " by ", h("bdi", null, owner)]],
        ["Reason", reason],
        ["Start time", schedule && startTime(schedule)],
        ["Started", time(startedAt)],
        ["Ended", time(endedAt)],
        ["Clusters", clusters.length > 1 ? `${clusters.length}, ${concurrency} at a time` : null],
    ]);
}
