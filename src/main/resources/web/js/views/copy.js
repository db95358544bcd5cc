/** The progress of a copy. It is stored, so it stays visible when the leader changes. */
/** @import { Actions, View } from "../types.js" */
import { path } from "../api.js";
import { h } from "../dom.js";
import { sentence } from "../format.js";

const REFRESH_MS = 1000;

/**
 * @param {string} server
 * @param {string} dialogPhase
 * @param {Actions} actions
 * @returns {View}
 */
export function copyProgress(server, dialogPhase, actions) {
    const copy = actions.load(path`instances/${server}/copy?consistency=leader`, REFRESH_MS).data?.copy;
    const hasEnded = ["done", "failed"].includes(copy?.phase);
    // Until the new copy is recorded, the node reports the server's previous one.
    if (!copy || (hasEnded && dialogPhase === "running")) {
        return null;
    }
    const summary = hasEnded && dialogPhase !== "done" ? `Latest copy: ${copy.summary}` : copy.summary;
    return h(
        "div",
        { class: "copy-progress", "data-copy-phase": copy.phase },
        h("p", { role: "status" }, sentence(summary)),
        // Without a value, the bar shows only that work is under way.
        !hasEnded &&
            h("progress", { key: copy.phase, max: "100", value: copy.percent ?? undefined, "aria-label": "Copied" }),
        copy.export && h("p", null, "Errant transactions were exported to ", h("code", null, copy.export)),
        copy.error && dialogPhase === "unknown" && h("p", null, sentence(copy.error)),
    );
}
