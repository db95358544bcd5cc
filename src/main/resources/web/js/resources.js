/** @import { Resource } from "./types.js" */
import { send } from "./api.js";

const REFRESH_MS = 3000;

/** @typedef {{value: Resource, dueAt: number, refreshMs: number, isLoading: boolean, isUsed: boolean}} Entry */

/** Keeps the API resources that the current views read up to date, and drops the others. */
export class Resources {
    /** @type {Map<string, Entry>} */
    #entries = new Map();
    #onChange;

    /** @param {() => void} onChange */
    constructor(onChange) {
        this.#onChange = onChange;
    }

    /**
     * The last known value; empty until the first response. Lazy views must not call this.
     * @param {string} path
     */
    load(path, refreshMs = REFRESH_MS) {
        const entry = this.#entries.get(path) ?? { value: {}, dueAt: 0, refreshMs, isLoading: false, isUsed: true };
        entry.isUsed = true;
        this.#entries.set(path, entry);
        return entry.value;
    }

    /** Call after each render. */
    refresh() {
        for (const [path, entry] of this.#entries) {
            if (!entry.isUsed) {
                this.#entries.delete(path);
            } else if (!entry.isLoading && entry.dueAt <= Date.now() && !document.hidden) {
                this.#fetch(path, entry);
            }
            entry.isUsed = false;
        }
    }

    /** @param {string} [prefix] of the paths to read again */
    invalidate(prefix = "") {
        for (const [path, entry] of this.#entries) {
            if (path.startsWith(prefix)) {
                entry.dueAt = 0;
            }
        }
        this.#onChange();
    }

    /**
     * @param {string} path
     * @param {Entry} entry
     */
    async #fetch(path, entry) {
        entry.isLoading = true;
        entry.dueAt = Date.now() + entry.refreshMs;
        const result = await send({ method: "GET", path });
        const value = result.problem?.status === 404 ? result : { data: entry.value.data, ...result };
        if (JSON.stringify(value) !== JSON.stringify(entry.value)) {
            entry.value = value;
        }
        entry.isLoading = false;
        this.#onChange();
    }
}
