/** Turns the node's findings into the words and colours of the pages. The web UI diagnoses nothing itself. */
import { count } from "./format.js";

/** Worst first: the order of the list of clusters. */
export const HEALTHS = ["failing", "recovering", "warning", "unknown", "ok"];

export const HEALTH_WORDS = {
    failing: "Failing",
    recovering: "Recovering",
    warning: "Warning",
    unknown: "Unknown",
    ok: "OK",
};

/** The colour and icon of each severity. */
export const TONES = { critical: "failing", warning: "warning", info: "info", ok: "ok" };

function healthOf(severity) {
    return severity === "info" ? "ok" : (TONES[severity] ?? "unknown");
}

export function hasQuorum(state) {
    return !state.serviceFindings.some((finding) => finding.code === "no_quorum");
}

export function isDisconnected(state) {
    return state.loaded && state.connection.kind === "retrying";
}

/** Why no page may call anything healthy now; empty while the node is connected, has started and has a quorum. */
export function uncertainty(state) {
    if (isDisconnected(state)) {
        return "The web UI is not connected to the node.";
    }
    return state.serviceFindings.find(({ code }) => code === "no_quorum" || code === "node_starting")?.message ?? "";
}

/** A server's state: "failing", "warning", "unknown" or "ok". Silenced findings count too. */
export function serverHealth(server) {
    if (!server.reachable) {
        return server.reachable === null ? "unknown" : "failing";
    }
    const healths = server.findings.map((finding) => healthOf(finding.severity));
    // During a failover, the node reports the stopped replicas as problems but not as findings.
    return HEALTHS.find((word) => healths.includes(word)) ?? (server.problems.length > 0 ? "warning" : "ok");
}

/** Whether its trouble is known to people and not to be counted. */
export function isExcused(server) {
    return server.downtime !== null || server.maintenance !== null;
}

/**
 * A cluster's health: { word, reason, findings }. The findings are those that decide the word; the reason is one line
 * for lists.
 *
 * @param running the recovery now running on it, or null
 * @param doubt the result of uncertainty()
 */
export function clusterHealth(cluster, running, doubt = "") {
    if (running && !doubt) {
        const last = running.steps.at(-1)?.message ?? running.sentence;
        return { word: "recovering", reason: last || `Recovery of ${running.failed}`, findings: [] };
    }
    const word = healthOf(cluster.severity);
    if (word !== "ok") {
        const findings = cluster.findings.filter((f) => !f.isSilenced && f.severity === cluster.severity);
        // A primary that is down matters more than a warning, even during a downtime.
        const worse = word === "warning" ? cluster.findings.filter((f) => f.severity === "critical") : [];
        const reason = findings[0]?.message ?? "The node has not assessed this cluster.";
        return { word, reason, findings: [...worse, ...findings] };
    }
    if (doubt) {
        return { word: "unknown", reason: doubt, findings: [] };
    }
    const silenced = cluster.findings.filter((finding) => finding.isSilenced);
    const notes = cluster.findings.length;
    const reason = notes > 0 ? `No problems; ${count(notes, "note", "notes")}` : "No problems";
    return { word, reason: silenced.length > 0 ? `In downtime: ${silenced[0].message}` : reason, findings: silenced };
}

/** The fleet's state in a few words, for the browser tab. */
export function fleetSummary(state, items) {
    if (isDisconnected(state)) {
        return "Disconnected";
    }
    if (!hasQuorum(state)) {
        return "No quorum";
    }
    const worst = items[0]?.health.word ?? "ok";
    const service = healthOf(serviceSeverity(state));
    if (HEALTHS.indexOf(service) < HEALTHS.indexOf(worst)) {
        return HEALTH_WORDS[service];
    }
    const number = items.filter((item) => item.health.word === worst).length;
    return worst === "ok" ? "OK" : `${HEALTH_WORDS[worst]} (${number})`;
}

export function serviceSeverity(state) {
    return Object.keys(TONES).find((severity) => state.serviceFindings.some((f) => f.severity === severity)) ?? "ok";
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
