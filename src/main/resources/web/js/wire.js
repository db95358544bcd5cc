/**
 * From the server's JSON to the page's own values; the only module that knows names of the wire. What the server does
 * not know is null here, never 0, false or "". Times become milliseconds since 1970.
 */

import { inOwnTime } from "./format.js";

export function readFleet(json) {
    const node = json.node ?? {};
    return {
        now: time(json.now),
        node: { name: node.hostname ?? "", version: node.version ?? "", trouble: node.trouble ?? null },
        leadership: { isLeader: node.isLeader ?? null, leader: node.leader || null },
        recoveriesEnabled: json.recoveriesEnabled ?? true,
        serviceFindings: readFindings(json),
        clusters: (json.clusters ?? []).map(readCluster),
        recoveries: (json.recoveries ?? []).map(readRecovery),
    };
}

export function readLeader(json) {
    return json.leader || null;
}

export function readCluster(json) {
    const findings = readFindings(json);
    const servers = (json.members ?? []).map((member) => readServer(member, findings));
    return {
        name: json.name,
        alias: json.alias ?? "",
        id: json.id ?? null,
        leftBehind: json.leftBehind ?? null,
        domain: json.domain ?? "",
        primary: json.primary ?? null,
        severity: json.severity ?? null,
        findings,
        recoversByItself: json.recoversPrimary ?? null,
        evidence: [...new Set((json.diagnoses ?? []).flatMap((diagnosis) => diagnosis.evidence))].map(inOwnTime),
        servers,
        searchText: searchText(json, servers),
    };
}

/** All a search may find a cluster by, in lower case. */
function searchText(json, servers) {
    const texts = [json.name, json.alias, json.domain];
    servers.forEach((s) => texts.push(s.key, s.alias, s.dataCenter, s.version, s.flavor));
    return [...new Set(texts.filter(Boolean))].join("\n").toLowerCase();
}

export function readFindings(json) {
    return (json.findings ?? []).map((finding) => ({
        ...finding,
        message: inOwnTime(finding.message),
        since: time(finding.since),
    }));
}

function readServer(json, findings) {
    const wasNeverRead = !json.isReachable && !json.version && !json.failure;
    return {
        key: json.key,
        alias: json.alias ?? "",
        above: json.source ?? null,
        isCoPrimary: json.isCoPrimary ?? false,
        reachable: wasNeverRead ? null : (json.isReachable ?? null),
        failure: json.failure ?? null,
        failingSince: time(json.failingSince),
        version: json.version ?? null,
        flavor: json.flavor ?? null,
        readOnly: json.isReadOnly ?? null,
        logsUpdates: json.logsUpdates ?? null,
        hasErrantGtids: json.hasErrantGtids ?? false,
        replication: readReplication(json),
        groupState: json.groupState ?? null,
        dataCenter: json.dataCenter ?? "",
        promotionRule: json.promotionRule ?? "neutral",
        downtime: json.downtime ? readNote(json.downtime) : null,
        maintenance: json.maintenance ? readNote(json.maintenance) : null,
        problems: json.problems ?? [],
        findings: findings.filter((finding) => finding.server === json.key),
    };
}

function readReplication(json) {
    if (json.isReplicating === null || json.isReplicating === undefined) {
        return null;
    }
    const channel = json.channel ?? {};
    return {
        isReplicating: json.isReplicating,
        io: channel.io ?? null,
        sql: channel.sql ?? null,
        error: channel.error ?? null,
        isDetached: channel.isDetached ?? false,
        lagSeconds: json.lagSeconds ?? null,
        delaySeconds: channel.delaySeconds ?? 0,
    };
}

function readNote(json) {
    return { owner: json.owner ?? "", reason: json.reason ?? "", until: time(json.until) };
}

export function readRecovery(json) {
    return {
        id: json.id,
        uid: json.uid,
        cluster: json.cluster ?? "",
        clusterAlias: json.alias ?? "",
        failed: json.failed ?? "",
        label: json.label ?? "",
        needsAcknowledgement: json.needsAcknowledgement ?? false,
        isPlanned: json.isPlanned ?? false,
        writeOutageMs: json.writeOutageMillis ?? null,
        sentence: json.description ?? "",
        evidence: (json.evidence ?? []).map(inOwnTime),
        node: json.node ?? "",
        startedAt: time(json.startedAt),
        endedAt: time(json.endedAt),
        cost: readCost(json.cost),
        successful: json.isSuccessful ?? null,
        successor: json.successor ?? null,
        lostReplicas: json.lostReplicas ?? [],
        errors: (json.errors ?? []).filter(Boolean).map(inOwnTime),
        isAcknowledged: json.isAcknowledged ?? false,
        acknowledgement: json.acknowledgement ? readAcknowledgement(json.acknowledgement) : null,
        steps: (json.steps ?? []).map(readStep),
    };
}

/** @type {Record<string, [string, string]>} */
const VERDICTS = {
    nothing_lost: ["ok", "Nothing lost"],
    possibly_lost: ["warning", "Commits possibly lost"],
    lost: ["failing", "Commits lost"],
};

/**
 * Null while a recovery runs, and if it replaced no primary.
 * @param {{ verdict: string, reason: string, summary: string } | null | undefined} json
 */
export function readCost(json) {
    if (!json || json.reason === "primary_not_replaced") {
        return null;
    }
    const [tone, label] = VERDICTS[json.verdict] ?? VERDICTS.possibly_lost;
    return { tone, label, summary: json.summary };
}

function readAcknowledgement(json) {
    return { owner: json.owner ?? "", comment: json.comment ?? "", at: time(json.at) };
}

/** A step by itself also names its recovery. */
export function readStep(json) {
    return {
        id: json.id,
        uid: json.uid,
        at: time(json.at),
        ms: json.millis ?? 0,
        message: inOwnTime(json.message ?? ""),
    };
}

export function readDetection(json) {
    return {
        server: json.failed ?? "",
        cluster: json.alias || json.cluster || "",
        sentence: json.description ?? "",
        at: time(json.at),
    };
}

export function readHeartbeat(json) {
    return time(json.now);
}

function time(text) {
    const at = text === null || text === undefined ? NaN : Date.parse(text);
    return Number.isNaN(at) ? null : at;
}
