/** Dragging a server in the graph or the table. A drop only opens the plan; keyboard.js has the equivalent keys. */
/** @import { Cluster, Server, Store } from "./types.js" */
/** @import { Dialogs } from "./commands/dialogs.js" */
import { findServer } from "./clusters.js";
import { takeover } from "./commands/cluster.js";
import { move, takeSource } from "./commands/operations.js";
import { shortName } from "./format.js";
import { mayOperate } from "./permissions.js";

const THRESHOLD_PX = 6;

/** @type {(store: Store, dialogs: Dialogs) => void} */
export function enableDragging(store, dialogs) {
    addEventListener("pointerdown", (down) => {
        const state = store.get();
        const origin = /** @type {Element} */ (down.target);
        const found = findServer(state, origin.closest("[data-key]")?.getAttribute("data-key") ?? "");
        const isMouse = down.button === 0 && down.pointerType !== "touch";
        if (found && isMouse && mayOperate(state, found.cluster) && found.server.key !== found.cluster.primary) {
            track(down, found.cluster, found.server, dialogs);
        }
    });
}

/** @type {(down: PointerEvent, cluster: Cluster, server: Server, dialogs: Dialogs) => void} */
function track(down, cluster, server, dialogs) {
    const listeners = new AbortController();
    const label = Object.assign(document.createElement("div"), { className: "drag-label" });
    /** @type {ReturnType<typeof dropOn>} */
    let drop;
    const unmark = () => document.querySelector("[data-drop]")?.removeAttribute("data-drop");
    const end = () => {
        listeners.abort();
        label.remove();
        unmark();
        document.body.classList.remove("dragging");
    };
    /** @param {PointerEvent} event */
    const follow = ({ clientX: x, clientY: y }) => {
        if (!label.isConnected && Math.hypot(x - down.clientX, y - down.clientY) < THRESHOLD_PX) {
            return;
        }
        document.body.append(label);
        document.body.classList.add("dragging");
        getSelection()?.removeAllRanges();
        const target = document.elementFromPoint(x, y)?.closest("[data-key], .takeover-target");
        drop = target ? dropOn(target.getAttribute("data-key"), cluster, server) : undefined;
        unmark();
        target?.toggleAttribute("data-drop", drop !== undefined);
        label.textContent = `${shortName(server.key)}: ${drop?.text ?? "drop on a new source"}`;
        label.style.translate = `${x + 14}px ${y + 14}px`;
    };
    const release = () => {
        if (label.isConnected) {
            // A drag that ends where it began must not follow the server's link.
            addEventListener("click", ignore, { capture: true, signal: AbortSignal.timeout(0) });
        }
        end();
        if (drop) {
            dialogs.open(drop.command, { target: drop.target });
        }
    };
    const options = { signal: listeners.signal };
    addEventListener("pointermove", follow, options);
    addEventListener("pointerup", release, options);
    addEventListener("pointercancel", end, options);
    addEventListener("dragstart", ignore, options);
    addEventListener("keydown", (event) => event.key === "Escape" && end(), options);
}

/** @param {Event} event */
function ignore(event) {
    event.preventDefault();
    event.stopPropagation();
}

/**
 * @param {string | null} key the server under the pointer; null for the takeover target
 * @param {Cluster} cluster
 * @param {Server} server
 */
function dropOn(key, cluster, server) {
    if (key === server.key) {
        return undefined;
    }
    if (key === null || (key === server.above && key === cluster.primary)) {
        return { command: takeover(cluster), target: server.key, text: "take over as primary" };
    }
    return key === server.above
        ? { command: takeSource(server), target: "", text: `swap with ${shortName(key)}` }
        : { command: move(cluster, server), target: key, text: `replicate from ${shortName(key)}` };
}
