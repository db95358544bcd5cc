/** Tracks who uses the web UI, and signs that user in and out. */
/** @import { Problem, Session, State, Store } from "./types.js" */
import { onUnauthorized, send } from "./api.js";

const REFRESH_MS = 10_000;

/** @param {Session} session */
export function mustSignIn({ signIn, user }) {
    return !!signIn?.isRequired && !user;
}

/**
 * Whether the node's authentication method is "users".
 * @param {Session} session
 */
export function hasNamedUsers({ signIn }) {
    return !!signIn && (signIn.isRequired || signIn.password || signIn.oidc);
}

export class SessionTracker {
    #store;
    #onAccess;
    #requests = 0;
    #newestResponse = 0;
    /** @type {boolean | undefined} */
    #hasAccess;

    /**
     * @param {Store} store
     * @param {(hasAccess: boolean) => void} onAccess called when the user gains or loses access to the node's data
     */
    constructor(store, onAccess) {
        this.#store = store;
        this.#onAccess = onAccess;
    }

    start() {
        const providerError = new URLSearchParams(location.search).get("signInError");
        if (providerError !== null) {
            this.#show({ providerError });
            history.replaceState(null, "", location.pathname + location.hash);
        }
        onUnauthorized(() => this.refresh());
        setInterval(() => this.refresh(), REFRESH_MS);
        this.refresh();
    }

    async refresh() {
        const request = ++this.#requests;
        const { data } = await send({ method: "GET", path: "session" });
        if (request < this.#newestResponse) {
            return;
        }
        this.#newestResponse = request;
        if (data && JSON.stringify(data) !== JSON.stringify(this.#store.get().session)) {
            this.#store.update(() => ({ session: data }));
        }
        const hasAccess = !mustSignIn(this.#store.get().session);
        if (hasAccess !== this.#hasAccess) {
            if (hasAccess) {
                this.#show({});
            } else if (this.#hasAccess && this.#store.get().loaded && !this.#store.get().signIn.isSignedOut) {
                this.#show({ isExpired: true });
            }
            this.#hasAccess = hasAccess;
            this.#onAccess(hasAccess);
        }
    }

    /**
     * @param {string} user
     * @param {string} password
     */
    async signIn(user, password) {
        this.#show({ isBusy: true });
        const { problem } = await send({ method: "POST", path: "session", body: { user, password } });
        if (!problem) {
            await this.refresh();
        }
        this.#show(mustSignIn(this.#store.get().session) ? { problem: problem ?? NO_SESSION } : {});
    }

    async signOut() {
        this.#show({ isSignedOut: true });
        const { problem } = await send({ method: "DELETE", path: "session" });
        if (problem && problem.status !== 401) {
            this.#store.update(() => ({ signIn: {}, failure: `You are still signed in. ${problem.detail}` }));
        }
        await this.refresh();
    }

    /** @param {State["signIn"]} signIn */
    #show(signIn) {
        this.#store.update(() => ({ signIn }));
    }
}

/** @type {Problem} */
const NO_SESSION = {
    code: "no-session",
    status: 0,
    detail: "The password was accepted, but the node did not recognize the new session.",
    remedy: "Allow cookies for this site, and try again.",
};
