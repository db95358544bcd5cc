/** Form fields that several commands share. */
/** @import { Field, Server, Values } from "../types.js" */
import { byName } from "../format.js";

/**
 * @param {string} label
 * @param {Server[]} servers
 * @param {string} [automatic] the label of the empty choice, if the field is optional
 * @returns {Field}
 */
export function targetField(label, servers, automatic) {
    const choices = servers
        .map(({ key, dataCenter, reachable }) => {
            const notes = [dataCenter, reachable ? "" : "unreachable"].filter(Boolean).join(", ");
            return [key, notes ? `${key} (${notes})` : key];
        })
        .sort(([a], [b]) => byName(a, b));
    return { name: "target", label, isOptional: !!automatic, choices: [["", automatic ?? "Select"], ...choices] };
}

/** @type {Field[]} */
export const PERIOD_FIELDS = [
    { name: "reason", label: "Reason" },
    {
        name: "seconds",
        label: "Duration",
        value: "3600",
        choices: [
            ["600", "10 minutes"],
            ["1800", "30 minutes"],
            ["3600", "1 hour"],
            ["14400", "4 hours"],
            ["86400", "1 day"],
            ["172800", "2 days"],
            ["604800", "7 days"],
        ],
    },
    { name: "owner", label: "Owner", isOptional: true, hint: "Default: your user name, or the node's name." },
];

/** @param {Values} values */
export function periodBody({ reason, seconds, owner }) {
    return { reason, durationSeconds: Number(seconds), owner: owner || undefined };
}

/** @type {(action: string) => Field} */
export function discardErrantField(action) {
    return {
        name: "discardErrant",
        label: "If the export fails",
        isOptional: true,
        choices: [
            ["", `Refuse the ${action}`],
            ["true", "Continue, and lose the errant transactions"],
        ],
    };
}
