/** Requests to API v2. They never throw: the result holds data or a problem. */
/** @import { Json, Problem, Request, Resource } from "./types.js" */

import { inOwnTime } from "./format.js";

const READ_TIMEOUT_MS = 15_000;

/**
 * The node's remedies for these problems address programmers.
 * @type {Record<string, string>}
 */
const REMEDIES = {
    "unknown-path": "Reload the page; the node may have been upgraded.",
    "unknown-token": "Tokens lists the tokens that you may revoke.",
    "unknown-cluster": "Clusters lists the known clusters.",
    "unknown-instance": "Servers lists the known servers, and Discover adds one.",
    "unknown-recovery": "Recoveries lists the recorded recoveries.",
    "unknown-detection": "Detections lists the recorded detections.",
    "unknown-job": "Jobs lists the recorded jobs.",
    "not-recovered": "The cluster's tab Why and readiness shows its present state.",
    "not-set": "",
    "changed-meanwhile": "Reload the page, and try again.",
    "request-id-reused": "Close the dialog, and begin again.",
    "outcome-unknown": "Check the result before you try again.",
};

let reportUnauthorized = () => {};

/** @param {() => void} listener called when the node rejects the credentials of a request */
export function onUnauthorized(listener) {
    reportUnauthorized = listener;
}

/**
 * A template tag that URL-encodes its values.
 * @param {TemplateStringsArray} parts
 * @param {...string} values
 */
export function path(parts, ...values) {
    return String.raw(parts, ...values.map(encodeURIComponent));
}

/** @type {(base: string, query: Record<string, string | undefined>) => string} */
export function withQuery(base, query) {
    const given = Object.entries(query).flatMap(([name, value]) => (value ? [path`${name}=${value}`] : []));
    return given.length === 0 ? base : `${base}?${given.join("&")}`;
}

/** @param {string} next the link to the next page of a list */
export function cursorOf(next) {
    return new URL(next, location.href).searchParams.get("cursor") ?? next;
}

/** @type {(request: Request, requestId?: string) => Promise<Resource>} */
export async function send({ method, path, body }, requestId) {
    // The browser would resolve such a name, and the request would reach the parent resource.
    if (/\/\.{0,2}(\/|\?|$)/.test(path)) {
        const detail = 'A name cannot be empty, "." or "..".';
        return { problem: { code: "invalid-parameter", status: 400, detail, remedy: "" } };
    }
    try {
        const response = await fetch(`api/v2/${path}`, {
            method,
            headers: {
                Accept: "application/json",
                "X-Requested-With": "quorate-web",
                ...(body && { "Content-Type": "application/json" }),
                ...(requestId && { "X-Request-Id": requestId }),
            },
            body: body && JSON.stringify(body),
            cache: "no-store",
            signal: method === "GET" ? AbortSignal.timeout(READ_TIMEOUT_MS) : undefined,
        });
        if (response.ok) {
            return { data: response.status === 204 ? {} : await response.json() };
        }
        if (response.status === 401 && path !== "session") {
            reportUnauthorized();
        }
        const json = await response.json().catch(() => null);
        return json?.type
            ? { problem: problemOf(json) }
            : noResponse(`The node or a proxy returned HTTP ${response.status}.`);
    } catch {
        return noResponse("The node did not respond.");
    }
}

/** @type {(json: Json) => Problem} */
function problemOf(json) {
    const code = json.type.split(":").pop();
    const remedy = json.status === 400 ? "Correct the value and try again." : (REMEDIES[code] ?? json.remedy);
    return { ...json, code, detail: inOwnTime(json.detail ?? ""), remedy };
}

/** @param {string} detail */
function noResponse(detail) {
    return { problem: { code: "no-response", status: 0, detail, remedy: "Check the connection to the node." } };
}

/** @param {Request} request */
export function dryRun(request) {
    return send({ ...request, path: `${request.path}?dryRun=true` });
}

/**
 * Only "refused" means that nothing was changed.
 * @param {Problem} problem
 */
export function outcomeOf({ code, status }) {
    if (status === 0 || status === 504) {
        return "unknown";
    }
    return status === 500 || status === 502 || code === "not-recovered" ? "failed" : "refused";
}
