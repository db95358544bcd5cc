/** Keyboard shortcuts. The topology table handles its own arrow keys. */
/** @import { Store } from "./types.js" */
/** @import { Dialogs } from "./commands/dialogs.js" */
import { findServer } from "./clusters.js";
import { takeover } from "./commands/cluster.js";
import { move } from "./commands/operations.js";
import { mayOperate } from "./permissions.js";
import { mustSignIn } from "./session.js";

export const SHORTCUTS = [
    ["/", "Search"],
    ["g, then c s r d a p n", "Go to clusters, servers, recoveries, detections, audit, pools or nodes"],
    ["Arrow keys", "Move through the table; collapse and expand replicas"],
    ["Enter", "Open the focused server"],
    ["m", "Relocate or rejoin the focused server"],
    ["p", "Promote the focused server in a planned takeover"],
    ["a", "Show all actions for the focused server"],
    ["Escape", "Close a dialog or cancel a drag"],
    ["?", "Show this list"],
];

/** @type {Record<string, string>} */
const PAGES = { c: "", s: "servers", r: "recoveries", d: "detections", a: "audit", p: "pools", n: "nodes" };

/** @type {(store: Store, dialogs: Dialogs) => void} */
export function enableShortcuts(store, dialogs) {
    let previous = "";
    addEventListener("keydown", (event) => {
        const target = /** @type {Element} */ (event.target);
        const state = store.get();
        const hasModifier = event.ctrlKey || event.metaKey || event.altKey;
        if (mustSignIn(state.session) || state.dialog || target.closest("input, select") || hasModifier) {
            return;
        }
        /** @type {Record<string, () => unknown>} */
        const keys = {
            "/": () => [...document.querySelectorAll("input")].find((input) => input.offsetParent)?.focus(),
            "?": () => dialogs.help(),
        };
        const found = findServer(state, target.closest("[data-key]")?.getAttribute("data-key") ?? "");
        if (previous === "g" && event.key in PAGES) {
            keys[event.key] = () => (location.hash = `#/${PAGES[event.key]}`);
        } else if (found && mayOperate(state, found.cluster)) {
            const { cluster, server } = found;
            keys.m = () => dialogs.open(move(cluster, server));
            keys.p = () => dialogs.open(takeover(cluster), { target: server.key });
            keys.a = () => dialogs.menu(cluster, server);
        }
        previous = event.key;
        if (event.key in keys) {
            event.preventDefault();
            keys[event.key]();
        }
    });
}
