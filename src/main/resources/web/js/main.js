/** Wiring: events and user actions update the store, and each update schedules a render. */
import { createActions } from "./actions.js";
import { findCluster, listedClusters } from "./clusters.js";
import { h, renderer } from "./dom.js";
import { enableDragging } from "./drag.js";
import { applyMessages } from "./fleet.js";
import { setHiddenHostText } from "./format.js";
import { fleetSummary } from "./health.js";
import { enableShortcuts } from "./keyboard.js";
import { Resources } from "./resources.js";
import { parseRoute } from "./route.js";
import { SessionTracker } from "./session.js";
import { createStore, initialState } from "./store.js";
import { Stream } from "./stream.js";
import { storedTheme } from "./theme.js";
import { judgedClusters } from "./views/clusters.js";
import { dialogContent } from "./views/dialog.js";
import { page } from "./views/page.js";

const TICK_MS = 1000;
const BUSY_TICK_MS = 100;

const store = createStore({ ...initialState(), theme: storedTheme(), route: parseRoute(location.hash) });
const resources = new Resources(schedule);
const stream = new Stream("api/v2/", {
    onMessages: (messages) => {
        store.update((state) => applyMessages({ ...state, now: Date.now() }, messages));
        if (messages.some(({ type }) => ["detection", "recovery", "leader"].includes(type))) {
            resources.invalidate();
        } else if (messages.some(({ type }) => type === "job")) {
            resources.invalidate("jobs");
        }
        // With log format 1, no event reports the servers that a recovery left behind.
        if (messages.some(({ type, value }) => type === "recovery" && value.endedAt !== null)) {
            stream.reload();
        }
    },
    onConnection: (change) => {
        store.update((state) => ({ connection: { ...state.connection, ...change } }));
        // EventSource does not report a status code, so a lost stream may mean that the session has ended.
        if (change.kind === "retrying") {
            session.refresh();
        }
    },
    onServerTime: (now) => store.update(() => ({ clockOffset: now - Date.now() })),
});
const session = new SessionTracker(store, (hasAccess) => {
    if (hasAccess) {
        stream.start();
    } else {
        stream.stop();
        // The next user must not see the previous user's data.
        store.update(({ session, signIn, theme }) => ({ ...initialState(), session, signIn, theme }));
    }
});
const actions = createActions(store, stream, resources, session);
const modal = document.querySelector("dialog");
const renderPage = renderer(document.getElementById("page"));
const renderDialog = renderer(modal);
const announcer = document.getElementById("announcer");

let frame = 0;
let ticker = 0;
let hasPainted = false;
/** Keeps the cluster on screen while a failover moves its alias. */
let lastShown = "";

/** Renders once per frame. A hidden page gets no frames, so it uses a timer. */
function schedule() {
    if (frame === 0) {
        frame = document.hidden ? setTimeout(draw, 250) : requestAnimationFrame(draw);
    }
}

function draw() {
    store.update(() => ({ now: Date.now() }));
    frame = 0;
    const state = store.get();
    const isBusy = state.dialog?.phase === "running" || [...state.recoveries.values()].some((r) => r.endedAt === null);
    clearTimeout(ticker);
    ticker = setTimeout(schedule, isBusy ? BUSY_TICK_MS : TICK_MS);

    setHiddenHostText(state.session.hiddenHostText);
    const shown = shownCluster(state);
    lastShown = shown?.name ?? lastShown;
    const hadFocus = modal.open || document.activeElement !== document.body;
    renderPage(page(state, shown, actions));
    drawDialog(state);
    // The focused control may be gone, such as the button of a dialog that has done its work.
    if (hadFocus && !modal.open && document.activeElement === document.body) {
        document.getElementById("main")?.focus({ preventScroll: true });
    }
    resources.refresh();
    const summary = state.loaded && state.clusters.size > 0 && fleetSummary(state, judgedClusters(state));
    document.title = [summary, document.querySelector("h1")?.textContent, "Quorate"].filter(Boolean).join(" · ");
    if (announcer.textContent !== state.announcement) {
        announcer.textContent = state.announcement;
    }
    if (state.loaded && !hasPainted) {
        hasPainted = true;
        // A task queued from a frame callback runs after that frame's layout and paint.
        setTimeout(() => performance.mark("fleet-painted"));
    }
}

function drawDialog(state) {
    if (state.dialog && !modal.open) {
        modal.showModal();
    } else if (!state.dialog && modal.open) {
        modal.close();
    }
    renderDialog(state.dialog ? dialogContent(state, state.dialog, actions) : h("div"));
}

function shownCluster(state) {
    const all = listedClusters(state);
    if (state.route.page === "" && all.length === 1) {
        return all[0];
    }
    return ["", "cluster"].includes(state.route.page)
        ? (findCluster(state, state.route.name) ?? findCluster(state, lastShown))
        : undefined;
}

function navigate() {
    lastShown = "";
    store.update(() => ({ route: parseRoute(location.hash), serverFilter: "", group: "", dialog: null }));
}

store.subscribe(schedule);
addEventListener("hashchange", navigate);
addEventListener("click", (event) => event.target.closest("a")?.href === location.href && navigate());
modal.addEventListener("cancel", () => actions.dialogs.close());
enableShortcuts(store, actions.dialogs);
enableDragging(store, actions.dialogs);
session.start();
draw();
