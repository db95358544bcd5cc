/**
 * How a cluster and a server fare, in one word and one sentence. Pure functions of the page's values.
 *
 * The server's own judgement (diagnoses, problems) is shown where there is one; what follows here only puts it into
 * order and words.
 */
import { count, seconds, shortName } from "./format.js";

/** Worst first: the order of the list of clusters. */
export const HEALTHS = ["failing", "recovering", "warning", "unknown", "ok"];

export const HEALTH_WORDS = {
    failing: "Failing",
    recovering: "Recovering",
    warning: "Warning",
    unknown: "Unknown",
    ok: "OK",
};

const PROBLEM_WORDS = {
    last_check_invalid: "is unreachable",
    not_recently_checked: "has not been probed recently",
    not_replicating: "is not replicating",
    replication_lag: "lags",
    errant_gtid: "has errant transactions",
    group_replication_member_not_online: "is not online in its group",
};

/** A server's state, independent of its neighbours: "failing", "warning", "unknown" or "ok". */
export function serverHealth(server) {
    if (server.reachable === false) {
        return "failing";
    }
    if (server.reachable === null) {
        return "unknown";
    }
    const link = server.replication;
    if (
        server.leftBehind ||
        server.problems.length > 0 ||
        server.hasErrantGtids ||
        (link !== null && !link.isReplicating)
    ) {
        return "warning";
    }
    return "ok";
}

/** Whether its trouble is known to people and not to be counted. */
export function isExcused(server) {
    return server.downtime !== null || server.maintenance !== null;
}

/**
 * A cluster's health: { word, reason, action, evidence }. The action is what is done about it, or why nothing is.
 *
 * @param running the recovery now running on it, or null
 */
export function clusterHealth(cluster, running) {
    if (running) {
        const last = running.steps.at(-1)?.message ?? running.sentence;
        return { word: "recovering", reason: last || `Recovery of ${running.failed}`, action: "", evidence: [] };
    }
    const diagnosis = worstDiagnosis(cluster);
    return {
        ...describe(cluster, diagnosis),
        action: diagnosis?.action ?? "",
        evidence: diagnosis?.evidence ?? [],
    };
}

/** The diagnosis that decides: a downtimed one does not, and a notice about the structure is only told. */
function worstDiagnosis(cluster) {
    const counted = cluster.diagnoses.filter((d) => !d.isSkippable);
    return counted.find((d) => d.severity === "critical") ?? counted.find((d) => d.severity === "warning") ?? null;
}

/** The node's verdict with a reason. A cluster is not shown as OK if its primary is unreachable or a server is left behind. */
function describe(cluster, diagnosis) {
    const word = cluster.health ?? "unknown";
    const primary = cluster.servers.find((s) => s.key === cluster.primary);
    if (diagnosis !== null) {
        return { word, reason: diagnosis.sentence || diagnosis.code };
    }
    if (cluster.servers.every((s) => s.reachable === null)) {
        return { word: "unknown", reason: "No server has been probed yet" };
    }
    if (!primary) {
        return { word, reason: "No primary is known" };
    }
    const notOk = word === "ok" ? "warning" : word;
    if (primary.reachable === false) {
        const excuse = primary.downtime ? " and in downtime" : "";
        return { word: notOk, reason: `The primary ${shortName(primary.key)} is unreachable${excuse}` };
    }
    const [first, ...others] = cluster.servers.filter((s) => s.leftBehind || (!s.downtime && serverHealth(s) !== "ok"));
    if (first) {
        const trouble = first.leftBehind ? "has not rejoined after the recovery" : serverTrouble(first);
        const more =
            others.length > 0 ? `; ${count(others.length, "other server has", "other servers have")} problems` : "";
        return { word: notOk, reason: `${shortName(first.key)} ${trouble}${more}` };
    }
    const replicas = cluster.servers.filter((s) => s.replication !== null);
    const running = replicas.filter((s) => s.reachable && s.replication.isReplicating).length;
    const excused = cluster.servers.filter(isExcused).length;
    const summary =
        replicas.length > 0
            ? `${running} of ${count(replicas.length, "replica", "replicas")} replicating`
            : "The primary is reachable";
    return { word, reason: excused > 0 ? `${summary}; ${excused} in downtime or maintenance` : summary };
}

/** What is wrong with a server, as the end of a sentence that begins with its name. */
export function serverTrouble(server) {
    const link = server.replication;
    if (server.reachable === false) {
        return "is unreachable";
    }
    if (server.reachable === null) {
        return "has not been probed yet";
    }
    if (link !== null && !link.isReplicating) {
        return "is not replicating";
    }
    if (server.problems.includes("replication_lag") && link?.lagSeconds !== null && link !== null) {
        return `lags ${seconds(link.lagSeconds)}`;
    }
    if (server.hasErrantGtids) {
        return PROBLEM_WORDS.errant_gtid;
    }
    return server.problems.map((p) => PROBLEM_WORDS[p] ?? p).join(", ");
}

/** The greatest lag a replica told, apart from a delay somebody asked for; null when none told any. */
export function maxLag(cluster) {
    let max = null;
    for (const server of cluster.servers) {
        const told = server.reachable === true ? (server.replication?.lagSeconds ?? null) : null;
        if (told !== null) {
            max = Math.max(max ?? 0, told - server.replication.delaySeconds);
        }
    }
    return max;
}
