/** The effective settings of a cluster, and where each comes from. */
/** @import { Actions, Cluster, Json, State, View } from "../types.js" */
import { path } from "../api.js";
import { setPolicy } from "../commands/cluster.js";
import { h } from "../dom.js";
import { mark } from "./parts.js";
import { commandButton, loaded, table } from "./widgets.js";

/** @type {(state: State, cluster: Cluster, actions: Actions) => View} */
export function policyTab(state, cluster, actions) {
    /** @param {Json} setting */
    const value = (setting) =>
        h(
            "span",
            { class: "tools spread policy-value", "data-setting": setting.name },
            h("code", null, setting.value),
            commandButton(state, actions, setPolicy(cluster, setting), "Change"),
        );
    return loaded(actions.load(path`clusters/${cluster.name}/policy`), ({ settings }) =>
        table(
            "settings",
            [
                ["Setting", ({ name }) => h("code", null, name)],
                ["Value", value],
                [
                    "Set by",
                    ({ source, keys }) => mark(source === "cluster" ? "accent" : "quiet", source, keys.join(", ")),
                ],
                ["Description", ({ description }) => description],
            ],
            settings,
        ),
    );
}
