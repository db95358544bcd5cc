/** What each message of the server does to the page's state. Pure but for the numbers of log entries. */
import { clusterChanges } from "./changes.js";
import { TONES } from "./health.js";

const LOG_LENGTH = 200;

let entriesMade = 0;

/** The recovery now running on a cluster, or null. */
export function runningRecovery(state, cluster) {
    for (const recovery of state.recoveries.values()) {
        if (recovery.endedAt === null && concerns(recovery, cluster)) {
            return recovery;
        }
    }
    return null;
}

/** Whether a recovery belongs to the history of a cluster, under its present name or an earlier one. */
export function concerns(recovery, cluster) {
    return (
        recovery.cluster === cluster.name ||
        (cluster.alias !== "" && recovery.clusterAlias === cluster.alias) ||
        (recovery.successor !== null && cluster.servers.some((s) => s.key === recovery.successor))
    );
}

/** Newest first. */
export function recoveriesOf(state, cluster) {
    return [...state.recoveries.values()].filter((r) => concerns(r, cluster)).sort((a, b) => b.startedAt - a.startedAt);
}

/** Applies a batch of messages { type, value } in order. */
export function applyMessages(state, messages) {
    const next = {
        ...state,
        clusters: new Map(state.clusters),
        recoveries: new Map(state.recoveries),
        log: state.log,
    };
    const entries = [];
    for (const { type, value } of messages) {
        APPLY[type]?.(next, value, entries);
    }
    if (entries.length > 0) {
        next.log = logged(next, entries);
        next.announcement = entries.filter((e) => e.isSerious).pop()?.text ?? next.announcement;
    }
    return next;
}

function logged(state, entries) {
    const at = state.now + state.clockOffset;
    const stamped = entries.map((entry) => ({ at, ...entry, id: ++entriesMade }));
    const all = [...stamped.reverse(), ...state.log];
    return all.sort((a, b) => b.at - a.at || b.id - a.id).slice(0, LOG_LENGTH);
}

const APPLY = {
    snapshot: applySnapshot,

    cluster(state, cluster, entries) {
        const before = state.clusters.get(cluster.name) ?? null;
        const running = runningRecovery(state, cluster);
        entries.push(...clusterChanges(before, cluster, running, elsewhere(state.clusters, cluster)));
        state.clusters.set(cluster.name, cluster);
    },

    gone(state, name, entries) {
        const gone = state.clusters.get(name);
        state.clusters.delete(name);
        if (gone && !gone.leftBehind) {
            entries.push({
                kind: "info",
                cluster: gone.alias || name,
                text: "is no longer listed under this name",
                isSerious: false,
            });
        }
    },

    detection(state, detection, entries) {
        entries.push({
            kind: "failing",
            at: detection.at,
            cluster: detection.cluster,
            text: `failure of ${detection.server} detected: ${detection.sentence}`,
            isSerious: true,
        });
    },

    recovery(state, recovery, entries) {
        const before = state.recoveries.get(recovery.uid) ?? null;
        if (before?.endedAt) {
            return; // A snapshot has overtaken this event.
        }
        const steps = recovery.steps.length > 0 ? recovery.steps : (before?.steps ?? []);
        const merged = { ...recovery, steps };
        state.recoveries.set(recovery.uid, merged);
        entries.push(...recoveryChanges(before, merged));
    },

    step(state, step, entries) {
        const recovery = state.recoveries.get(step.uid);
        if (recovery && !recovery.steps.some((s) => s.id === step.id)) {
            const steps = [...recovery.steps, step].sort((a, b) => a.ms - b.ms || a.id - b.id);
            state.recoveries.set(step.uid, { ...recovery, steps });
            const cluster = recovery.clusterAlias || recovery.cluster;
            entries.push({ kind: "recovering", at: step.at, cluster, text: step.message, isSerious: false });
        }
    },

    leader(state, leader, entries) {
        if (state.leadership?.leader !== leader) {
            const text = leader ? `${leader} is the leader` : "There is no leader";
            entries.push({ kind: leader ? "info" : "warning", cluster: "", text, isSerious: true });
        }
        state.leadership = { leader, isLeader: leader !== null && leader === state.node?.name };
    },

    serviceFindings(state, findings, entries) {
        const known = new Set(state.serviceFindings.map((finding) => finding.id));
        for (const { severity, message } of findings.filter((finding) => !known.has(finding.id))) {
            entries.push({ kind: TONES[severity], cluster: "", text: message, isSerious: severity === "critical" });
        }
        state.serviceFindings = findings;
    },

    log(state, entry, entries) {
        entries.push(entry);
    },
};

function applySnapshot(state, fleet, entries) {
    const first = !state.loaded;
    const recoveries = new Map(fleet.recoveries.map((recovery) => [recovery.uid, recovery]));
    if (!first) {
        for (const recovery of recoveries.values()) {
            entries.push(...recoveryChanges(state.recoveries.get(recovery.uid) ?? null, recovery));
        }
    }
    state.recoveries = recoveries;
    const clusters = new Map(fleet.clusters.map((cluster) => [cluster.name, cluster]));
    for (const cluster of fleet.clusters) {
        const before = state.clusters.get(cluster.name) ?? null;
        const running = runningRecovery(state, cluster);
        entries.push(...clusterChanges(first ? null : before, cluster, running, elsewhere(clusters, cluster)));
    }
    Object.assign(state, {
        loaded: true,
        clusters,
        node: fleet.node,
        serviceFindings: fleet.serviceFindings,
        leadership: fleet.leadership,
        recoveriesEnabled: fleet.recoveriesEnabled,
    });
}

function elsewhere(clusters, except) {
    return (key) => {
        for (const cluster of clusters.values()) {
            if (cluster.name !== except.name && cluster.servers.some((s) => s.key === key)) {
                return true;
            }
        }
        return false;
    };
}

function recoveryChanges(before, after) {
    const cluster = after.clusterAlias || after.cluster;
    const entries = [];
    if (before === null) {
        const text = `${after.isPlanned ? "planned takeover from" : "recovery of"} ${after.failed} started`;
        entries.push({ kind: "recovering", at: after.startedAt, cluster, text, isSerious: true });
    }
    if ((before === null || before.endedAt === null) && after.endedAt !== null) {
        entries.push({ kind: endTone(after), at: after.endedAt, cluster, text: endSentence(after), isSerious: true });
    } else if (before?.cost?.label !== after.cost?.label && after.cost) {
        entries.push({ kind: after.cost.tone, cluster, text: endSentence(after), isSerious: true });
    }
    if (before !== null && !before.isAcknowledged && after.isAcknowledged) {
        const by = after.acknowledgement?.owner ? ` by ${after.acknowledgement.owner}` : "";
        const text = `recovery of ${after.failed} acknowledged${by}`;
        entries.push({ kind: "info", cluster, text, isSerious: false });
    }
    return entries;
}

/** @param {{ successful: boolean | null, cost: { tone: string } | null }} recovery one that has ended */
export function endTone({ successful, cost }) {
    return successful ? (cost?.tone ?? "ok") : "failing";
}

/** How a recovery ended, without a full stop. */
export function endSentence(recovery) {
    return (recovery.cost ? `${recovery.cost.label}: ` : "") + outcomeSentence(recovery);
}

function outcomeSentence(recovery) {
    const isReplaced = recovery.successor && recovery.successor !== recovery.failed;
    if (!recovery.successful && recovery.cost && isReplaced) {
        return `${recovery.successor} replaced ${recovery.failed}, with errors`;
    }
    if (!recovery.successful) {
        const subject = recovery.isPlanned ? "planned takeover from" : "recovery of";
        return `${subject} ${recovery.failed} failed${recovery.errors[0] ? `: ${recovery.errors[0]}` : ""}`;
    }
    return isReplaced
        ? `${recovery.successor} replaced ${recovery.failed}`
        : `recovery of ${recovery.failed} succeeded`;
}
