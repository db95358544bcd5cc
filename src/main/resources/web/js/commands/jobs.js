/** Commands that start and control jobs. */
/** @import { Cluster, Command, Field, Json, Values } from "../types.js" */
import { dryRun, path } from "../api.js";
import { jobHref } from "../route.js";
import { targetField } from "./fields.js";

/**
 * @typedef {object} JobForm What distinguishes one way to start a job.
 * @property {string} id
 * @property {string} kind
 * @property {string} label
 * @property {string} description
 * @property {Field[]} fields the job's parameters, under their names in the API
 * @property {boolean} [needsTime]
 * @property {(values: Values) => Values} [parameters] converts the fields, if they are not the parameters themselves
 */

/** @type {Field[]} */
const RESTART_FIELDS = [
    {
        name: "back",
        label: "Primary afterwards",
        isOptional: true,
        choices: [
            ["", "The new primary stays"],
            ["true", "The old primary takes over again"],
        ],
    },
    {
        name: "warmUpSeconds",
        label: "Warm-up in seconds",
        hint: "How long a restarted server runs before it becomes the primary. Default: 60.",
        type: "number",
        isOptional: true,
        isAdvanced: true,
    },
    {
        name: "timeoutSeconds",
        label: "Restart timeout in seconds",
        hint: "How long a server may take to come back, and again to catch up. Default: 900.",
        type: "number",
        isOptional: true,
        isAdvanced: true,
    },
];

/** @type {JobForm[]} */
const CLUSTER_JOBS = [
    {
        id: "schedule-takeover",
        kind: "takeover",
        label: "Schedule takeover",
        description: "Runs a planned takeover later. The checks run again then, and a missed time expires.",
        fields: [],
        needsTime: true,
    },
    {
        id: "rolling-restart",
        kind: "rolling-restart",
        label: "Rolling restart",
        description: "Restarts each replica, runs a takeover, and restarts the old primary.",
        fields: RESTART_FIELDS,
    },
    {
        id: "rolling-upgrade",
        kind: "rolling-restart",
        label: "Rolling upgrade",
        description: "Upgrades each replica with your restart hook, runs a takeover, and upgrades the old primary.",
        fields: [
            { name: "version", label: "Version", hint: "What every server must report afterwards, such as 8.4." },
            ...RESTART_FIELDS,
        ],
    },
    {
        id: "drill",
        kind: "drill",
        label: "Drill",
        description: "Runs a takeover and back under a canary writer. Writes pause twice.",
        fields: [],
    },
];

/** @type {JobForm} */
const REJOIN_ALL = {
    id: "rejoin-all",
    kind: "rejoin-all",
    label: "Rejoin all servers",
    description: "Attaches, rewinds or rebuilds each server that has dropped out. The plan shows what would be discarded.",
    fields: [],
};

/** @type {JobForm} */
const EVACUATION = {
    id: "evacuate",
    kind: "evacuate",
    label: "Evacuate",
    description: "Moves every primary off a host or out of a data center, with planned takeovers.",
    fields: [
        {
            name: "scope",
            label: "Move the primaries off a",
            value: "dataCenter",
            choices: [
                ["dataCenter", "Data center"],
                ["host", "Host"],
            ],
        },
        { name: "place", label: "Name" },
    ],
    parameters: ({ scope, place }) => ({ [scope]: place }),
};

/** @type {Field[]} */
const SELECTION_FIELDS = [
    { name: "clusters", label: "Clusters", isOptional: true, hint: "Separated by commas: shop, billing-*" },
    { name: "tag", label: "Tag", isOptional: true, hint: "Only clusters with a server that has this tag." },
];

/** @type {Field[]} */
const FLEET_FIELDS = [
    { name: "concurrency", label: "Clusters at a time", type: "number", value: "1", isAdvanced: true },
    {
        name: "skipBlocked",
        label: "If a cluster has an obstacle",
        isOptional: true,
        isAdvanced: true,
        choices: [
            ["", "Refuse the job"],
            ["true", "Leave that cluster out"],
        ],
    },
];

/** @type {(needsTime: boolean) => Field[]} */
function timeFields(needsTime) {
    const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
    const shared = { isOptional: !needsTime, isAdvanced: !needsTime };
    return [
        { ...shared, name: "at", label: "Start time", type: "datetime-local" },
        { ...shared, name: "zone", label: "Time zone", value: zone, hint: "Such as Europe/Berlin, UTC or +01:00." },
    ];
}

/**
 * @param {JobForm} form
 * @param {Cluster} [cluster] without it, the user selects the clusters
 * @returns {Command}
 */
function startCommand({ id, kind, label, description, fields, needsTime = false, parameters }, cluster) {
    const replicas = cluster?.servers.filter(({ key, leftBehind }) => key !== cluster.primary && !leftBehind);
    const own = replicas ? [...fields, targetField("New primary", replicas, "Best candidate")] : fields;
    const selection = cluster ? [] : SELECTION_FIELDS;
    /** @param {Values} values */
    const given = (values) =>
        Object.fromEntries(own.flatMap(({ name }) => (values[name] ? [[name, values[name]]] : [])));
    return {
        id,
        label,
        description,
        subject: cluster ? cluster.alias || cluster.name : "",
        clusterHint: cluster?.name,
        fields: [
            ...(kind === "evacuate" ? [...own, ...selection] : [...selection, ...own]),
            ...timeFields(needsTime),
            ...(cluster ? [] : FLEET_FIELDS),
            { name: "reason", label: "Reason", isOptional: true },
        ],
        request: (values) => ({
            method: "POST",
            path: "jobs",
            body: {
                kind,
                clusters: cluster ? [cluster.name] : entries(values.clusters),
                tag: values.tag || undefined,
                parameters: (parameters ?? given)(values),
                at: values.at ? `${values.at} ${values.zone}` : undefined,
                concurrency: values.concurrency ? Number(values.concurrency) : undefined,
                skipBlocked: values.skipBlocked === "true",
                reason: values.reason || undefined,
            },
        }),
        preview: dryRun,
        startsJob: true,
        next: (job) => jobHref(job.id),
    };
}

/** @param {string} text */
function entries(text) {
    return text ? text.split(",").map((entry) => entry.trim()) : undefined;
}

/** @type {(cluster: Cluster) => Command[]} */
export function clusterJobCommands(cluster) {
    return CLUSTER_JOBS.map((form) => startCommand(form, cluster));
}

/** @type {(cluster: Cluster, discardsErrant?: boolean) => Command} */
export function rejoinAll(cluster, discardsErrant = false) {
    const parameters = () => ({ discardErrant: String(discardsErrant) });
    const label = discardsErrant ? "Rejoin all servers without an export" : REJOIN_ALL.label;
    return { ...startCommand({ ...REJOIN_ALL, label, parameters }, cluster), fields: [], isDestructive: true };
}

/** @type {() => Command[]} */
export function fleetJobCommands() {
    return [...CLUSTER_JOBS, EVACUATION].map((form) => startCommand(form));
}

/**
 * The commands that apply to a job in its current state.
 * @type {(job: Json) => Command[]}
 */
export function jobControls(job) {
    /** @type {(action: string, label: string, description: string) => Command} */
    const control = (action, label, description) => ({
        id: `${action}-job`,
        label,
        subject: label.endsWith("job") ? String(job.id) : `job ${job.id}`,
        description,
        request: ({ acceptWarnings }) => ({
            method: "POST",
            path: path`jobs/${job.id}/${action}` + (acceptWarnings ? "?acceptWarnings=true" : ""),
        }),
    });
    const pause = control("pause", "Pause", "The job first finishes its work on the current server.");
    const resume = control("resume", "Resume", "The job checks each cluster again and continues with the next step.");
    const cancel = control("cancel", "Cancel job", "Finished steps are not undone. You cannot resume the job.");
    switch (job.state) {
        case "scheduled":
        case "running":
            return [pause, cancel];
        case "paused":
            return [resume, cancel];
        case "stopped":
            return [{ ...resume, fields: [ACCEPT_WARNINGS] }, cancel];
        default:
            return canMoveBack(job) ? [moveBack(job)] : [];
    }
}

/** @param {Json} job */
function canMoveBack({ kind, endedAt, doneSteps, parameters }) {
    return kind === "evacuate" && endedAt && doneSteps > 0 && !parameters.back;
}

/** @type {Field} */
const ACCEPT_WARNINGS = {
    name: "acceptWarnings",
    label: "If the cluster still has warnings",
    isOptional: true,
    choices: [
        ["", "Stop again"],
        ["true", "Continue despite its current warnings"],
    ],
};

/** @type {(job: Json) => Command} */
function moveBack(job) {
    const command = startCommand({
        id: "evacuate-back",
        kind: "evacuate",
        label: "Move back",
        description: "Makes the earlier primaries the primaries again.",
        fields: [],
        parameters: () => ({ back: String(job.id) }),
    });
    return { ...command, subject: `job ${job.id}` };
}
