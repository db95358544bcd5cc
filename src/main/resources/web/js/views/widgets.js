/** Building blocks of the pages. */
/** @import { Actions, Command, Json, Resource, State, View } from "../types.js" */
import { cursorOf, withQuery } from "../api.js";
import { h } from "../dom.js";
import { moment } from "../format.js";
import { mayRun } from "../permissions.js";
import { clusterHref, serverHref } from "../route.js";
import { icon, serverName } from "./parts.js";

const PAGE_SIZE = "50";

/** @typedef {[string, (row: Json) => View]} Column */

/** @type {(title: View, tools: View, ...content: View[]) => View} */
export function article(title, tools, ...content) {
    const head = h("header", { class: "page-head" }, h("h1", null, title), h("div", { class: "tools" }, tools));
    return h("article", { class: "content" }, head, content);
}

/** @type {(title: View, ...content: View[]) => View} */
export function section(title, ...content) {
    return h("section", { class: "stack" }, h("h2", null, title), content);
}

/** @type {(tone: string, ...content: View[]) => View} */
export function callout(tone, ...content) {
    return h("div", { class: `callout ${tone}` }, icon(tone), h("div", null, content));
}

/** @type {(tone: string, text: View) => View} */
export function status(tone, text) {
    return h("span", { class: `status ${tone}` }, icon(tone), text);
}

/** @type {(label: View, onclick: () => void, props?: object) => View} */
export function button(label, onclick, props) {
    return h("button", { type: "button", class: "small", onclick, ...props }, label);
}

/**
 * Renders nothing if the user may not run the command.
 * @type {(state: State, actions: Actions, command: Command, label?: string) => View}
 */
export function commandButton(state, actions, command, label = command.label) {
    const props = { class: command.isDestructive ? "small danger" : "small", "data-command": command.id };
    return mayRun(state, command) && button(label, () => actions.dialogs.open(command), props);
}

/** @type {(resource: Resource, view: (data: Json) => View) => View} */
export function loaded({ data, problem }, view) {
    if (data) {
        return [problem ? callout("warning", `This data may be out of date. ${problem.detail}`) : null, view(data)];
    }
    return problem
        ? callout("failing", h("p", null, problem.detail), h("p", null, problem.remedy))
        : h("p", { class: "hint loading" }, "Loading…");
}

/** @type {(label: string, columns: Column[], rows: Json[]) => View} */
export function table(label, columns, rows) {
    if (rows.length === 0) {
        return h("p", { class: "empty panel" }, `No ${label}.`);
    }
    const heads = columns.map(([name]) => h("th", { scope: "col" }, name));
    /** @param {Json} row */
    const cells = (row) => columns.map(([name, cell]) => h("td", { "data-label": name }, h("div", null, cell(row))));
    const body = rows.map((row) => h("tr", { key: row.id ?? row.key }, cells(row)));
    const props = { class: "data panel", "aria-label": label };
    return h("table", props, h("thead", null, h("tr", null, heads)), h("tbody", null, body));
}

/**
 * A paged list of API v2. The route's query holds its filters and cursor.
 * @type {(state: State, actions: Actions, resource: string, label: string, columns: Column[]) => View}
 */
export function pagedTable({ route: { query } }, actions, resource, label, columns) {
    /** @type {(text: string, cursor: string) => View} */
    const link = (text, cursor) => h("a", { href: withQuery(location.hash.split("?")[0], { ...query, cursor }) }, text);
    return loaded(actions.load(withQuery(resource, { ...query, limit: query.limit ?? PAGE_SIZE })), ({ items, next }) => [
        table(label, columns, items),
        h(
            "p",
            { class: "tools pager" },
            query.cursor ? link("First page", "") : null,
            next ? link("Next page", cursorOf(next)) : null,
        ),
    ]);
}

/**
 * A form that writes its fields to the route's query. A time is entered in the browser's zone and stored in UTC.
 * @type {(state: State, fields: [name: string, label: string, choices?: string[] | "time"][]) => View}
 */
export function filters({ route }, fields) {
    /** @param {SubmitEvent} event */
    const onsubmit = (event) => {
        event.preventDefault();
        const form = new FormData(/** @type {HTMLFormElement} */ (event.target));
        const entries = fields.map(([name, , choices]) => {
            const text = String(form.get(name)).trim();
            return [name, text && choices === "time" ? new Date(text).toISOString() : text];
        });
        location.hash = withQuery(location.hash.split("?")[0], Object.fromEntries(entries));
    };
    const controls = fields.map(([name, label, choices]) =>
        h("label", { class: "field" }, label, filterControl(name, route.query[name] ?? "", choices)),
    );
    return h("form", { class: "filters", onsubmit }, controls, h("button", { class: "small" }, "Filter"));
}

/** @type {(name: string, current: string, choices?: string[] | "time") => View} */
function filterControl(name, current, choices) {
    const props = { name, key: current };
    if (choices === "time") {
        return h("input", { ...props, type: "datetime-local", max: "9999-12-31T23:59", defaultValue: local(current) });
    }
    const options = ["", ...(choices ?? [])].map((choice) => [choice, choice.replaceAll("_", " ") || "any"]);
    return choices ? select(props, options, current) : h("input", { ...props, defaultValue: current });
}

/**
 * The value of a datetime-local input; empty if the text is not an instant.
 * @param {string} instant
 */
function local(instant) {
    const date = new Date(instant);
    return new Date(date.getTime() - date.getTimezoneOffset() * 60_000).toJSON()?.slice(0, 16) ?? "";
}

/** @type {(props: object, choices: string[][], current: string) => View} */
export function select(props, choices, current) {
    const options = choices.map(([value, text]) => h("option", { value, selected: value === current }, text));
    return h("select", props, options);
}

/**
 * Omits entries without a value.
 * @param {[string, View][]} entries
 */
export function facts(entries) {
    const rows = entries
        .filter(([, value]) => value !== null && value !== undefined && value !== "")
        .map(([term, value]) => {
            const shown = typeof value === "boolean" ? (value ? "yes" : "no") : value;
            return h("div", { class: "fact", key: term }, h("dt", null, term), h("dd", null, shown));
        });
    return h("dl", { class: "panel facts" }, rows);
}

/** @param {View[]} items */
export function bullets(items) {
    return items.length > 0 && h("ul", { class: "bullets" }, ...items.map((item) => h("li", null, item)));
}

/** @param {string | null} key */
export function serverLink(key) {
    return key ? h("a", { href: serverHref(key) }, serverName(key)) : null;
}

/** @param {string[]} keys */
export function serverLinks(keys) {
    return keys.length > 0 ? h("span", { class: "tools" }, keys.map(serverLink)) : null;
}

/** @param {{cluster: string, clusterAlias: string}} row */
export function clusterLink({ cluster: name, clusterAlias: alias }) {
    return h("a", { href: clusterHref({ name, alias }) }, alias && alias !== name ? alias : serverName(name));
}

/** @param {string | null} instant */
export function time(instant) {
    return instant ? h("time", { datetime: instant, title: instant }, moment(Date.parse(instant), Date.now())) : null;
}
