/** A dry run: its risks, the resulting topology and the statements. Host names are never shortened here. */
/** @import { Plan, Step } from "../types.js" */
import { h } from "../dom.js";
import { sentence } from "../format.js";
import { bullets, callout } from "./widgets.js";

/** @param {Plan} plan */
export function planView({ operation, risks, left, tree, steps }) {
    const warnings = [...risks, ...left.map(({ instance, reason }) => `${instance} is left behind: ${reason}`)];
    return [
        h("p", null, h("strong", null, sentence(operation))),
        warnings.length > 0
            ? callout("warning", h("strong", null, "Risks"), bullets(warnings))
            : callout("ok", "The dry run reports no risks."),
        tree.length > 0 &&
            h(
                "details",
                { open: tree.length <= 12 },
                h("summary", null, "Resulting topology"),
                h("pre", null, tree.join("\n")),
            ),
        steps.length > 0
            ? [h("h3", null, "Steps"), stepList(steps)]
            : h("p", { class: "hint" }, "The node lists no steps."),
    ];
}

/** @param {Step[]} steps */
export function stepList(steps) {
    const items = steps.map(({ instance, what, statements }) =>
        h(
            "li",
            null,
            h("code", null, instance),
            ` ${what}`,
            statements.length > 0 && h("pre", null, statements.join("\n")),
        ),
    );
    return h("ol", { class: "plan" }, items);
}
