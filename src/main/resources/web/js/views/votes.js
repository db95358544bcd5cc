/** The nodes' votes on whether a server has failed. */
/** @import { Json } from "../types.js" */
import { h } from "../dom.js";
import { section, serverLink, status, table } from "./widgets.js";

/** @type {Record<string, [string, string]>} */
const VOTES = {
    failed: ["failing", "Cannot reach it"],
    reached: ["ok", "Reaches it"],
    pending: ["unknown", "Pending"],
};

/** @param {Json} tally */
export function tallyView({ instance, verdict, overdue, summary, votes }) {
    return section(
        ["Vote on ", serverLink(instance), `: ${verdict}${overdue ? ", overdue" : ""}`],
        h("p", null, summary),
        table(
            "votes",
            [
                ["Node", (vote) => vote.node],
                ["Data center", (vote) => vote.dataCenter],
                ["Vote", (vote) => status(...(VOTES[vote.state] ?? ["unknown", "Unknown"]))],
                ["Counted", (vote) => (vote.isCounted ? "yes" : "no")],
                ["Detail", (vote) => vote.detail],
            ],
            votes,
        ),
    );
}
