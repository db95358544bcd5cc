/** Commands on a cluster. */
/** @import { Cluster, Command, CommandGroup, Json, Resource, Step } from "../types.js" */
import { dryRun, path, send } from "../api.js";
import { clusterHref } from "../route.js";
import { addReplica } from "./copies.js";
import { PERIOD_FIELDS, periodBody, targetField } from "./fields.js";
import { clusterJobCommands, rejoinAll } from "./jobs.js";

/** @param {Cluster} cluster */
function successorField({ servers, primary }) {
    const replicas = servers.filter((server) => server.key !== primary && !server.leftBehind);
    return targetField("New primary", replicas, "Best candidate");
}

/** @type {(cluster: Cluster, kind: string, label: string) => Command} */
function promotion(cluster, kind, label) {
    return {
        id: kind,
        label,
        subject: cluster.alias || cluster.name,
        fields: [successorField(cluster)],
        request: ({ target }) => ({
            method: "POST",
            path: path`clusters/${cluster.name}/${kind}`,
            body: { target: target || undefined },
        }),
        preview: dryRun,
        recovers: cluster,
    };
}

/** @type {(cluster: Cluster, target?: string) => Command} */
export function takeover(cluster, target) {
    const command = promotion(cluster, "takeover", "Planned takeover");
    return {
        ...command,
        description: "Sets the primary read-only, waits for a replica to catch up, and promotes it. Writes pause.",
        fields: command.fields?.map((field) => ({ ...field, value: target })),
    };
}

/** @type {(cluster: Cluster) => Command} */
export function forceFailover(cluster) {
    return {
        ...promotion(cluster, "failover", "Force failover"),
        description: "Replaces the primary as if it were dead. Transactions that no replica has received are lost.",
        isDestructive: true,
    };
}

/** @type {(cluster: Cluster, key: string) => Command} */
export function recover(cluster, key) {
    const isPrimary = key === cluster.primary;
    return {
        id: "recover",
        label: "Recover",
        subject: key,
        description: "Starts the recovery of this failed server, even if automatic recovery is disabled or blocked.",
        fields: isPrimary ? [successorField(cluster)] : [],
        request: ({ target }) => ({
            method: "POST",
            path: "recoveries",
            body: { instance: key, candidate: target || undefined },
        }),
        preview: ({ body }) => {
            const { candidate } = /** @type {{candidate?: string}} */ (body);
            return candidate ? expectedPromotion(key, candidate) : expectedRecovery(key);
        },
        isDestructive: true,
        recovers: cluster,
    };
}

/**
 * A recovery with a named successor takes the steps of a forced failover, but accepts no plan ID.
 * @type {(key: string, target: string) => Promise<Resource>}
 */
async function expectedPromotion(key, target) {
    const diagnosis = await expectedRecovery(key);
    if (diagnosis.problem) {
        return diagnosis;
    }
    const { data, problem } = await dryRun({ method: "POST", path: path`clusters/${key}/failover`, body: { target } });
    const risk = "Naming the new primary accepts the loss of any commits that it lacks.";
    return problem ? { problem } : { data: { ...data, planId: undefined, risks: [risk, ...data.risks] } };
}

/**
 * Recoveries have no dry run; the leader's explanation and readiness report give the expected plan.
 * @param {string} key
 */
async function expectedRecovery(key) {
    const { data, problem } = await send({ method: "GET", path: path`clusters/${key}/why?consistency=leader` });
    const failure = data?.failures.find((/** @type {Json} */ entry) => entry.instance === key);
    if (!failure) {
        const detail = `The leader has diagnosed no failure of ${key}.`;
        return { problem: problem ?? { code: "no-failure", status: 422, detail, remedy: "" } };
    }
    /** @type {Json[]} */
    const checks = failure.checks;
    const risks = [
        ...failure.losses,
        ...checks.filter((check) => check.result === "fail").map((check) => check.seen),
        "The recovery probes the replicas again and may choose other steps.",
    ];
    const readiness = await send({ method: "GET", path: path`clusters/${key}/readiness?consistency=leader` });
    if (readiness.problem) {
        return readiness;
    }
    const steps = recoverySteps(readiness.data, key);
    const operation = failure.successor ? `Replace ${key} with ${failure.successor}` : `Recover ${key}`;
    return { data: { operation, steps, left: failure.left, tree: [], risks } };
}

/** @type {(readiness: Json, key: string) => Step[]} */
export function recoverySteps(readiness, key) {
    const sources = readiness ? [readiness.primary, ...readiness.intermediates] : [];
    return sources.find((source) => source?.instance === key)?.steps ?? [];
}

/** @type {(cluster: Cluster, setting: Json) => Command} */
export function setPolicy(cluster, { name, value, expected, description }) {
    return {
        id: "set-policy",
        label: "Change policy",
        role: "admin",
        subject: cluster.alias || cluster.name,
        description,
        warning: mayFailOver(cluster),
        fields: [
            { name, label: name, value, isOptional: true, hint: `Value: ${expected}. Leave empty to inherit it.` },
        ],
        request: (values) => ({
            method: "PATCH",
            path: path`clusters/${cluster.name}/policy`,
            body: { settings: { [name]: values[name] || null } },
        }),
    };
}

/** @type {(cluster: Cluster) => Command} */
export function acknowledgeCluster(cluster) {
    return {
        id: "acknowledge",
        label: "Acknowledge",
        subject: cluster.alias || cluster.name,
        clusterHint: cluster.name,
        description: "Acknowledges the cluster's earlier recoveries, so that they no longer block the next one.",
        fields: [{ name: "comment", label: "Comment" }],
        unblocks: { obstacle: "recovery" },
        request: ({ comment }) => ({
            method: "POST",
            path: "acknowledgements",
            body: { cluster: cluster.name, comment },
        }),
    };
}

/** @type {(cluster: Cluster) => Command} */
export function endClusterDowntime(cluster) {
    return {
        id: "end-downtime",
        label: "End downtime",
        subject: cluster.alias || cluster.name,
        clusterHint: cluster.name,
        description: "Ends the cluster's downtime. Downtimes of single servers continue.",
        unblocks: { obstacle: "downtime" },
        request: () => ({ method: "DELETE", path: path`clusters/${cluster.name}/downtime` }),
    };
}

/**
 * For changes whose effect on a waiting failover the node cannot predict.
 * @param {Cluster} cluster
 */
function mayFailOver({ servers, primary }) {
    return servers.some(({ key, reachable }) => key === primary && reachable === false)
        ? `The primary ${primary} is unreachable. This change may start its failover.`
        : undefined;
}

/**
 * The proxies, receivers, roles and filters that would no longer match the cluster.
 * @type {(cluster: Cluster, alias: string) => Promise<{sentences: string[]}>}
 */
async function renameEffects(cluster, alias) {
    const query = path`clusters/${cluster.name}/rename-effects?alias=${alias || cluster.name}`;
    const { data, problem } = await send({ method: "GET", path: query });
    return {
        sentences: problem
            ? [`Quorate could not check what uses the current alias: ${problem.detail}`]
            : data.items.map((/** @type {{sentence: string}} */ entry) => entry.sentence),
    };
}

/** @type {(cluster: Cluster) => CommandGroup[]} */
export function clusterCommands(cluster) {
    const subject = cluster.alias || cluster.name;
    const base = path`clusters/${cluster.name}`;
    /** @type {Command[]} */
    const monitoring = [
        {
            id: "set-alias",
            label: "Set alias",
            role: "admin",
            isFleetWide: true,
            subject,
            description: "Recovery filters and published keys use the alias. Leave it empty to remove a manual alias.",
            warning: mayFailOver(cluster),
            fields: [
                { name: "alias", label: "Alias", isOptional: true, value: subject === cluster.name ? "" : subject },
            ],
            sideEffects: ({ alias }) => renameEffects(cluster, alias.trim()),
            request: ({ alias }) => ({
                path: `${base}/alias`,
                ...(alias ? { method: "PUT", body: { alias } } : { method: "DELETE" }),
            }),
            next: () => clusterHref({ name: cluster.name }),
        },
        {
            id: "begin-downtime",
            label: "Begin downtime",
            subject,
            description: "Suspends automatic recovery for all servers of the cluster.",
            fields: PERIOD_FIELDS,
            request: (values) => ({ method: "PUT", path: `${base}/downtime`, body: periodBody(values) }),
        },
        endClusterDowntime(cluster),
        {
            id: "forget",
            label: "Forget cluster",
            subject,
            description:
                "Stops monitoring and recovering its servers, and deletes the cluster's policy, manual alias and downtime. " +
                "If you discover it again, it has the default policy. The servers are not changed, and keep their tags and promotion rules.",
            isDestructive: true,
            request: () => ({ method: "DELETE", path: base }),
            next: () => "#/",
        },
    ];
    return [
        { title: "Primary", commands: [takeover(cluster), forceFailover(cluster)] },
        { title: "Replicas", commands: [addReplica(cluster), rejoinAll(cluster)] },
        { title: "Planned work", commands: clusterJobCommands(cluster) },
        { title: "Monitoring", commands: monitoring },
    ];
}
