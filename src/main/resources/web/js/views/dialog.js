/** The modal dialog: a menu of actions, one command, or the keyboard help. */
/** @import { Actions, Dialog, Json, MenuDialog, State, View } from "../types.js" */
import { clusterCommands } from "../commands/cluster.js";
import { metadataCommands } from "../commands/metadata.js";
import { catalogueCommand, replicationCommands, settingCommands, topologyCommands } from "../commands/operations.js";
import { h } from "../dom.js";
import { SHORTCUTS } from "../keyboard.js";
import { mayRun } from "../permissions.js";
import { commandForm } from "./command.js";
import { button, commandButton, facts, loaded } from "./widgets.js";

/** @type {(state: State, dialog: Dialog, actions: Actions) => View} */
export function dialogContent(state, dialog, actions) {
    /** @type {(title: string, subject: string, ...content: View[]) => View} */
    const frame = (title, subject, ...content) =>
        h(
            "div",
            { key: dialog.id, class: `dialog-${dialog.kind}` },
            h("h2", { id: "dialog-title" }, `${title} `, h("bdi", { class: "subject" }, subject)),
            content,
        );
    if (dialog.kind === "command") {
        return frame(dialog.command.label, dialog.command.subject, commandForm(state, dialog, actions));
    }
    const close = button("Close", () => actions.dialogs.close(), { "data-close": true });
    const foot = h("div", { class: "dialog-foot" }, close);
    if (dialog.kind === "help") {
        const keys = facts(SHORTCUTS.map(([key, effect]) => [key, effect]));
        return frame("Keyboard shortcuts", "", h("div", { class: "dialog-body" }, keys), foot);
    }
    return frame("Actions", dialog.server?.key ?? dialog.cluster.alias, menu(state, dialog, actions), foot);
}

/** @type {(state: State, dialog: MenuDialog, actions: Actions) => View} */
function menu(state, { cluster, server }, actions) {
    const groups = server
        ? [
              { title: "Topology", commands: topologyCommands(cluster, server) },
              { title: "Replication", commands: replicationCommands(server) },
              { title: "Settings", commands: settingCommands(server) },
              { title: "Monitoring", commands: metadataCommands(server) },
          ]
        : clusterCommands(cluster);
    const columns = groups
        .filter(({ commands }) => commands.some((command) => mayRun(state, command)))
        .map(({ title, commands }) => {
            const buttons = commands.map((command) => commandButton(state, actions, command));
            return h("section", null, h("h3", null, title), buttons);
        });
    const catalogue =
        server &&
        loaded(actions.load("operations?limit=1000", 60_000), (/** @type {{items: Json[]}} */ { items }) =>
            items.map((entry) => commandButton(state, actions, catalogueCommand(cluster, server, entry))),
        );
    return h(
        "div",
        { class: "dialog-body" },
        h("div", { class: "menu" }, columns),
        server && h("details", null, h("summary", null, "All operations"), h("div", { class: "tools" }, catalogue)),
    );
}
