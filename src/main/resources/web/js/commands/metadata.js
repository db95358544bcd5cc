/** Commands that change what Quorate stores about a server, and not the server itself. */
/** @import { Command, Server } from "../types.js" */
import { path, send } from "../api.js";
import { PERIOD_FIELDS, periodBody } from "./fields.js";

/** @type {(server: Server, kind: "downtime" | "maintenance", description: string) => Command} */
function beginPeriod({ key }, kind, description) {
    return {
        id: `begin-${kind}`,
        label: `Begin ${kind}`,
        subject: key,
        description,
        fields: PERIOD_FIELDS,
        check: () => requireMonitored(key),
        request: (values) => ({ method: "PUT", path: path`instances/${key}/${kind}`, body: periodBody(values) }),
    };
}

/**
 * The API accepts a downtime for any name, although it protects nothing if Quorate does not monitor that server.
 * @param {string} key
 */
async function requireMonitored(key) {
    const { problem } = await send({ method: "GET", path: path`instances/${key}` });
    return problem?.status === 404
        ? { ...problem, detail: `Quorate does not monitor ${key}.`, remedy: "Discover the server first." }
        : problem;
}

/** @type {(server: Server, kind: "downtime" | "maintenance") => Command} */
function endPeriod(server, kind) {
    const active = server[kind];
    const reason = active ? ` ${active.owner} gave the reason: ${active.reason}` : "";
    return {
        id: `end-${kind}`,
        label: `End ${kind}`,
        subject: server.key,
        description: `Ends this server's own ${kind}.${reason}`,
        request: () => ({ method: "DELETE", path: path`instances/${server.key}/${kind}` }),
    };
}

/** @type {(server: Server) => Command} */
export function endDowntime(server) {
    return { ...endPeriod(server, "downtime"), unblocks: { obstacle: "downtime", server: server.key } };
}

/** @type {(server: Server) => Command} */
function endMaintenance(server) {
    const warning = server.reachable ? undefined : `${server.key} is unreachable. This may start its failover.`;
    return { ...endPeriod(server, "maintenance"), warning };
}

/** @type {(key: string) => Command} */
export function setTag(key) {
    return {
        id: "set-tag",
        label: "Set tag",
        subject: key,
        fields: [
            { name: "tag", label: "Name" },
            { name: "value", label: "Value", isOptional: true },
        ],
        request: ({ tag, value }) => ({ method: "PUT", path: path`instances/${key}/tags/${tag}`, body: { value } }),
    };
}

/** @type {(key: string, tag: string) => Command} */
export function removeTag(key, tag) {
    return {
        id: "remove-tag",
        label: "Remove tag",
        subject: key,
        description: `Removes the tag ${tag}.`,
        request: () => ({ method: "DELETE", path: path`instances/${key}/tags/${tag}` }),
    };
}

/** @type {(server: Server) => Command} */
function promotionRule({ key, promotionRule: value }) {
    const rules = ["prefer", "neutral", "prefer_not", "must_not"].map((rule) => [rule, rule]);
    const choices = [...rules, ["unset", "Remove the registered rule"]];
    return {
        id: "promotion-rule",
        label: "Set promotion rule",
        subject: key,
        description: "Ranks this server in failovers. The rule expires after CandidateInstanceExpireMinutes.",
        fields: [{ name: "rule", label: "Rule", value: value === "must" ? "prefer" : value, choices }],
        request: ({ rule }) => ({
            path: path`instances/${key}/candidate`,
            ...(rule === "unset" ? { method: "DELETE" } : { method: "PUT", body: { promotionRule: rule } }),
        }),
    };
}

/** @type {(server: Server) => Command[]} */
export function metadataCommands(server) {
    const subject = server.key;
    const base = path`instances/${subject}`;
    const releaseFence = {
        id: "release-fence",
        label: "Release fence",
        subject,
        description: "Quorate stops keeping this server read-only. It may then accept writes beside the primary.",
        isDestructive: true,
        request: () => ({ method: "DELETE", path: `${base}/fence` }),
    };
    return [
        server.downtime
            ? endDowntime(server)
            : beginPeriod(server, "downtime", "Suspends automatic recovery of this server and silences its findings."),
        server.maintenance
            ? endMaintenance(server)
            : beginPeriod(server, "maintenance", "Locks the server against topology operations and failure analysis."),
        promotionRule(server),
        setTag(subject),
        {
            id: "refresh",
            label: "Probe now",
            subject,
            description: "Reads the server's state without waiting for the next poll.",
            request: () => ({ method: "POST", path: `${base}/refresh` }),
        },
        ...(server.leftBehind?.isFenced ? [releaseFence] : []),
        {
            id: "forget",
            label: "Forget server",
            subject,
            description: server.leftBehind?.isFenced
                ? "Stops monitoring and fencing the server. If it restarts writable, it can accept writes beside the primary."
                : "Stops monitoring the server. If it still replicates, it is discovered again later.",
            isDestructive: true,
            request: () => ({ method: "DELETE", path: base }),
        },
    ];
}
