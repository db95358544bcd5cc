/** What a person can do on the page. */
import { findServer } from "./clusters.js";
import { Dialogs } from "./commands/dialogs.js";
import { applyMessages } from "./fleet.js";
import { applyTheme, nextTheme } from "./theme.js";

export function createActions(store, stream, resources, session) {
    const toggled = (set, value) => {
        const next = new Set(set);
        if (!next.delete(value)) {
            next.add(value);
        }
        return next;
    };
    const refresh = () => {
        resources.invalidate();
        stream.reload();
    };
    const report = (kind, text) =>
        store.update((state) => ({
            ...applyMessages(state, [{ type: "log", value: { kind, text, cluster: "", isSerious: true } }]),
            failure: kind === "ok" ? state.failure : text,
        }));
    const dialogs = new Dialogs(store, refresh, report);
    return {
        dialogs,
        session,
        load: (path, refreshMs) => resources.load(path, refreshMs),
        serverMenu: (key) => {
            const found = findServer(store.get(), key);
            if (found) {
                dialogs.menu(found.cluster, found.server);
            }
        },
        dismissFailure: () => store.update(() => ({ failure: "" })),
        filterServers: (text) => store.update(() => ({ serverFilter: text })),
        selectGroup: (id) => store.update((state) => ({ group: state.group === id ? "" : id })),
        search: (text) => store.update(() => ({ search: text })),
        toggleHealth: (word) => store.update((state) => ({ healths: toggled(state.healths, word) })),
        toggleLog: () => store.update((state) => ({ logOpen: !state.logOpen })),
        focusRow: (key) => store.update(() => ({ focusedRow: key })),
        fold: (key) => store.update((state) => ({ folded: new Set(state.folded).add(key) })),
        unfold: (key) => store.update((state) => ({ folded: toggled(state.folded, key) })),
        toggleRecovery: (uid, isOpen) =>
            store.update((state) => {
                const folded = new Set(state.folded);
                const opened = new Set(state.opened);
                (isOpen ? folded : opened).add(uid);
                (isOpen ? opened : folded).delete(uid);
                return { folded, opened };
            }),
        switchTheme: () =>
            store.update((state) => {
                const theme = nextTheme(state.theme);
                applyTheme(theme);
                return { theme };
            }),
        retryNow: () => stream.retryNow(),
    };
}
