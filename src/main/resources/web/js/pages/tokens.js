/** API tokens: create, list and revoke. */
/** @import { Actions, Command, Json, Session, State, View } from "../types.js" */
/** @import { Column } from "../views/widgets.js" */
import { path } from "../api.js";
import { h } from "../dom.js";
import { grantText, highestRole, ROLES } from "../permissions.js";
import { hasNamedUsers } from "../session.js";
import { mark } from "../views/parts.js";
import { article, button, callout, loaded, table, time } from "../views/widgets.js";

const DAY_SECONDS = 86_400;

/** @type {(state: State, actions: Actions) => View} */
export function tokensPage(state, actions) {
    const { session } = state;
    if (!hasNamedUsers(session)) {
        return article("API tokens", null, callout("info", 'API tokens need the AuthenticationMethod "users".'));
    }
    /** @type {(command: Command) => View} */
    const open = (command) => button(command.label, () => actions.dialogs.open(command), { "data-command": command.id });
    /** @param {Json} token */
    const expiry = ({ expiresAt }) => [
        time(expiresAt),
        Date.parse(expiresAt) <= state.now + state.clockOffset && [" ", mark("warning", "expired")],
    ];
    /** @type {Column[]} */
    const columns = [
        ["Name", (token) => h("bdi", null, token.name)],
        ["Owner", (token) => h("bdi", null, token.owner)],
        ["Role", grantText],
        ["Created", (token) => time(token.createdAt)],
        ["Expires", expiry],
        ["Action", (token) => open(revokeToken(token))],
    ];
    return article(
        "API tokens",
        open(createToken(session)),
        h("p", { class: "hint" }, `You are ${session.user}: ${session.grants?.map(grantText).join("; ")}.`),
        loaded(actions.load("tokens"), ({ items }) => table("tokens", columns, items)),
    );
}

/** @type {(session: Session) => Command} */
function createToken(session) {
    const roles = ROLES.slice(0, ROLES.indexOf(highestRole(session) ?? "viewer") + 1);
    return {
        id: "create-token",
        label: "Create token",
        subject: session.user,
        description: "A token lets a script or quorate-client act in your name, with at most your role.",
        fields: [
            { name: "name", label: "Name", hint: "What the token is for." },
            { name: "role", label: "Role", value: "viewer", choices: roles.map((role) => [role, role]) },
            {
                name: "clusters",
                label: "Clusters",
                isOptional: true,
                hint: "The aliases of the clusters that it may change, separated by commas. Leave empty for all.",
            },
            {
                name: "days",
                label: "Expires in",
                value: "30",
                choices: [1, 7, 30, 90, 365].map((days) => [String(days), days === 1 ? "1 day" : `${days} days`]),
            },
        ],
        request: ({ name, role, clusters, days }) => ({
            method: "POST",
            path: "tokens",
            body: {
                name,
                role,
                clusters: clusters ? clusters.split(",").flatMap((alias) => alias.trim() || []) : undefined,
                expiresInSeconds: Number(days) * DAY_SECONDS,
            },
        }),
        showsResult: true,
        isNotIdempotent: true,
    };
}

/** @type {(token: Json) => Command} */
function revokeToken({ id, name, owner }) {
    return {
        id: "revoke-token",
        label: "Revoke",
        subject: name,
        description: `Every node rejects this token of ${owner} from now on. You cannot undo this.`,
        request: () => ({ method: "DELETE", path: path`tokens/${id}` }),
    };
}
