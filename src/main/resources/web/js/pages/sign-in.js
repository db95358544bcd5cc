/** The sign-in page. It replaces the requested page without changing the URL, so that page opens after signing in. */
/** @import { Actions, State, View } from "../types.js" */
import { withQuery } from "../api.js";
import { h } from "../dom.js";
import { sentence } from "../format.js";
import { icon } from "../views/parts.js";
import { callout } from "../views/widgets.js";

const SEE_LOG = "An administrator can find the cause in the node's log.";
const PROVIDER_ERRORS = new Map([
    ["provider_unavailable", "The identity provider cannot be reached. Try again, or sign in as a local user."],
    ["provider_misconfigured", `Single sign-on is not set up correctly. ${SEE_LOG}`],
    ["access_denied", "The identity provider refused the sign-in, or you cancelled it."],
    ["invalid_state", "The sign-in expired or began in another browser. Try again."],
    ["invalid_token", `The identity provider's response could not be verified. ${SEE_LOG}`],
    ["no_role", "You have no role in Quorate. Ask an administrator to give one of your groups a role."],
    ["unavailable", "Quorate cannot store the session now. Try again."],
]);

/** @type {(state: State, actions: Actions) => View} */
export function signInPage({ session, signIn }, actions) {
    const methods = session.signIn;
    const providerHref = withQuery("auth/oidc/login", { return: location.hash });
    return h(
        "main",
        { class: "sign-in", key: "sign-in" },
        h(
            "div",
            { class: "panel stack" },
            h("p", { class: "brand" }, icon("mark", "brand-mark"), "Quorate"),
            h("h1", null, "Sign in"),
            session.message && callout("info", session.message),
            notice(signIn),
            methods?.oidc && h("a", { id: "sign-in-oidc", class: "button", href: providerHref }, "Use single sign-on"),
            methods?.oidc && methods.password && h("p", { class: "hint" }, "Or sign in as a local user:"),
            methods?.password && passwordForm(!!signIn.isBusy, !methods.oidc, actions),
        ),
    );
}

/** @type {(isBusy: boolean, takesFocus: boolean, actions: Actions) => View} */
function passwordForm(isBusy, takesFocus, actions) {
    /** @param {SubmitEvent} event */
    const onsubmit = (event) => {
        event.preventDefault();
        const form = new FormData(/** @type {HTMLFormElement} */ (event.target));
        if (!isBusy) {
            actions.session.signIn(String(form.get("user")).trim(), String(form.get("password")));
        }
    };
    const user = { name: "user", autocomplete: "username", autocapitalize: "none", spellcheck: "false", takesFocus };
    const password = { name: "password", type: "password", autocomplete: "current-password" };
    return h(
        "form",
        { id: "sign-in", class: "stack", onsubmit },
        h("label", { class: "field" }, "User name", h("input", { ...user, required: true })),
        h("label", { class: "field" }, "Password", h("input", { ...password, required: true })),
        h("button", { type: "submit", class: "small strong" }, isBusy ? "Signing in…" : "Sign in"),
    );
}

/** @param {State["signIn"]} signIn */
function notice({ problem, providerError, isExpired, isSignedOut }) {
    /** @type {(code: string, tone: string, text: string) => View} */
    const alert = (code, tone, text) => h("div", { role: "alert", "data-error": code }, callout(tone, text));
    if (problem?.status === 401) {
        return alert(problem.code, "failing", "The user name or password is wrong.");
    }
    if (problem) {
        return alert(problem.code, "failing", `${sentence(problem.detail)} ${problem.remedy ?? ""}`);
    }
    if (providerError !== undefined) {
        return alert(providerError, "failing", providerMessage(providerError));
    }
    if (isExpired) {
        return alert("expired", "warning", "Your session has ended. Sign in again to return to your page.");
    }
    return isSignedOut && h("div", { role: "status" }, callout("ok", "You are signed out."));
}

/**
 * Anyone can put a code into a link, so the page shows only its own texts.
 * @param {string} code
 */
function providerMessage(code) {
    return PROVIDER_ERRORS.get(code) ?? `Single sign-on failed. ${SEE_LOG}`;
}
