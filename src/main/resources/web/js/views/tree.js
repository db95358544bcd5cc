/** The topology as a tree of rows: who replicates from whom, and how well. */
import { h, lazy } from "../dom.js";
import { age, count, reasonText, seconds } from "../format.js";
import { isExcused, serverHealth } from "../health.js";
import { linkState } from "../changes.js";
import { mayOperate } from "../permissions.js";
import { serverHref } from "../route.js";
import { ROLE_WORDS, treeRows } from "../topology.js";
import { icon, mark, menuButton, serverName } from "./parts.js";

/** @param matches the servers to list without their hierarchy; null for the whole tree */
export function tree(state, cluster, matches, actions) {
    const rows = matches
        ? treeRows(cluster, new Set())
              .filter((r) => matches.has(r.server))
              .map((r, i) => ({
                  ...r,
                  level: 0,
                  guides: [],
                  hasReplicas: false,
                  position: i + 1,
                  siblings: matches.size,
              }))
        : treeRows(cluster, state.folded);
    const mayWrite = mayOperate(state, cluster);
    const tabStop = rows.some((r) => r.server.key === state.focusedRow) ? state.focusedRow : rows[0]?.server.key;
    return h(
        "div",
        {
            class: rows.some((r) => r.server.dataCenter) ? "tree" : "tree no-places",
            role: "treegrid",
            "aria-label": "Servers; arrow keys move, Enter opens a server",
            glide: true,
            onkeydown: (e) => onKey(e, rows, actions),
        },
        columnHeads(),
        rows.map((r) => {
            const { key } = r.server;
            const shape = [
                r.level,
                r.isLast,
                r.guides.join(),
                r.role,
                r.hidden,
                r.position,
                r.siblings,
                r.hasReplicas,
            ].join("|");
            const now = r.server.reachable === false ? Math.round((state.now + state.clockOffset) / 1000) * 1000 : 0;
            return lazy(key, serverRow, r.server, shape, mayWrite, key === tabStop, now, actions);
        }),
    );
}

function columnHeads() {
    const names = ["Server", "Replication", "Lag", "Version", "Data center"];
    return h(
        "div",
        { class: "tree-heads", role: "row", key: " heads" },
        names.map((name) => h("span", { role: "columnheader" }, name)),
    );
}

/**
 * @param now the server's time in whole seconds, given in milliseconds; 0 for rows that show no age
 */
function serverRow(server, shapeText, mayWrite, isTabStop, now, actions) {
    const shape = readShape(shapeText);
    const health = serverHealth(server);
    const classes = ["server", health, shape.role, isExcused(server) ? "excused" : ""];
    return h(
        "div",
        {
            class: classes.join(" ").trim(),
            role: "row",
            tabindex: isTabStop ? "0" : "-1",
            "data-key": server.key,
            style: { "--level": String(shape.level) },
            "aria-level": shape.level + 1,
            "aria-posinset": shape.position,
            "aria-setsize": shape.siblings,
            "aria-expanded": shape.hasReplicas ? shape.hidden === 0 : undefined,
            flash: [health, server.above, server.readOnly, linkState(server), shape.role].join(),
            onfocus: () => actions.focusRow(server.key),
        },
        h(
            "div",
            { class: "server-cell", role: "rowheader" },
            guides(shape, server),
            mayWrite && menuButton(server.key, actions),
            h("span", { class: "server-main" }, nameLine(server, shape, health, actions), marks(server, shape, now)),
        ),
        h("div", { class: "link-cell", role: "gridcell" }, replication(server)),
        h("div", { class: "lag-cell", role: "gridcell" }, lag(server)),
        h(
            "div",
            { class: "version-cell", role: "gridcell", title: server.version },
            server.version?.split("-")[0] ?? "unknown",
        ),
        h("div", { class: "place-cell", role: "gridcell" }, h("bdi", null, server.dataCenter || "–")),
    );
}

function readShape(text) {
    const [level, isLast, guideText, role, hidden, position, siblings, hasReplicas] = text.split("|");
    return {
        level: Number(level),
        isLast: isLast === "true",
        guides: guideText === "" ? [] : guideText.split(",").map((g) => g === "true"),
        role,
        hidden: Number(hidden),
        position: Number(position),
        siblings: Number(siblings),
        hasReplicas: hasReplicas === "true",
    };
}

/** The lines that lead from a source to its replicas; the last piece is drawn in the state of the link. */
function guides({ guides: passing, level, isLast }, server) {
    if (level === 0) {
        return null;
    }
    const runs = server.replication?.isReplicating ?? (server.groupState && server.groupState === "ONLINE");
    const state = runs === null || server.reachable !== true ? "unknown" : runs ? "runs" : "broken";
    return h(
        "span",
        { class: "guides", "aria-hidden": "true" },
        passing.slice(1).map((passes) => h("i", { class: passes ? "guide pass" : "guide" })),
        h("i", { class: `guide ${isLast ? "end" : "branch"} ${state}` }),
    );
}

function nameLine(server, shape, health, actions) {
    return h(
        "span",
        { class: "name-line" },
        icon(health, "health-icon"),
        h("a", { href: serverHref(server.key), tabindex: "-1" }, serverName(server.key)),
        server.alias ? h("bdi", { class: "quiet-name" }, server.alias) : null,
        h("span", { class: `role ${shape.role}` }, ROLE_WORDS[shape.role]),
        shape.hasReplicas && shape.level + shape.hidden > 0 ? foldButton(server.key, shape, actions) : null,
    );
}

/** For the mouse; the keyboard folds with the arrows. */
function foldButton(key, { hidden }, actions) {
    return h(
        "button",
        {
            type: "button",
            class: "fold",
            tabindex: "-1",
            title: hidden > 0 ? "Show its replicas" : "Hide its replicas",
            onclick: (event) => {
                event.stopPropagation();
                (hidden > 0 ? actions.unfold : actions.fold)(key);
            },
        },
        icon("fold", hidden > 0 ? "" : "turned"),
        hidden > 0 ? count(hidden, "server", "servers") : null,
    );
}

function marks(server, shape, now) {
    const heads = shape.role === "primary" || shape.role === "co-primary";
    const shown = [
        server.reachable === false ? unreachable(server, now) : null,
        server.reachable === null ? mark("unknown", "not probed yet") : null,
        writability(server, heads, shape.level === 0),
        server.leftBehind?.state === "fenced" ? mark("quiet", "fenced") : null,
        server.hasErrantGtids ? mark("warning", "errant GTID", "Has transactions that its source lacks") : null,
        server.replication?.isDetached ? mark("warning", "detached") : null,
        server.promotionRule === "neutral" ? null : promotion(server),
        server.downtime ? mark("quiet", `downtime: ${reasonText(server.downtime)}`) : null,
        server.maintenance ? mark("quiet", `maintenance: ${reasonText(server.maintenance)}`) : null,
        server.logsUpdates === false && !heads
            ? mark("quiet", "log_replica_updates off", "Cannot have replicas")
            : null,
    ].filter(Boolean);
    return h("span", { class: "marks" }, shown);
}

function unreachable(server, now) {
    const since = server.failingSince;
    const span = since === null ? "" : ` for ${now - since < 1000 ? "less than 1 s" : age(now - since)}`;
    return mark("failing strong", `Unreachable${span}`, server.failure);
}

function writability(server, heads, isRoot) {
    if (server.readOnly === null || (server.readOnly && server.replication && !heads)) {
        return null;
    }
    const was = server.reachable === false ? " when last seen" : "";
    if (server.readOnly) {
        const tone = heads && isRoot && !was ? "warning" : "quiet";
        return h("span", { class: `mark ${tone}` }, icon("readonly"), `read-only${was}`);
    }
    return h(
        "span",
        { class: `mark ${was ? "quiet" : heads ? "accent" : "warning"}` },
        icon("writable"),
        `writable${was}`,
    );
}

function promotion({ promotionRule: rule, reachable }) {
    const isWanted = reachable === true && (rule === "prefer" || rule === "must");
    return mark(isWanted ? "accent" : "quiet", rule, `Promotion rule ${rule}`);
}

function replication(server) {
    const link = server.replication;
    if (link === null) {
        const inGroup = server.groupState && server.reachable === true;
        const words = inGroup ? `${server.groupState.toLowerCase()} in its group` : "unknown";
        return h("span", { class: "quiet" }, server.above === null && !inGroup ? "–" : words);
    }
    if (server.reachable !== true) {
        return h("span", { class: "quiet" }, "unknown");
    }
    const state = linkState(server);
    return h(
        "span",
        { class: `link ${state === "replicating" ? "runs" : "broken"}`, title: link.error },
        h("span", { class: "link-dot", "aria-hidden": "true" }),
        state,
        link.error ? h("span", { class: "link-error" }, link.error) : null,
    );
}

function lag(server) {
    const link = server.replication;
    if (link === null) {
        return "";
    }
    const known = server.reachable === true && link.lagSeconds !== null;
    const text = known ? seconds(link.lagSeconds) : "unknown";
    const bad = server.problems.includes("replication_lag");
    return [
        h("span", { class: bad ? "lag bad" : known ? "lag" : "quiet" }, text),
        link.delaySeconds > 0 ? h("span", { class: "quiet delay" }, `delay ${seconds(link.delaySeconds)}`) : null,
    ];
}

function onKey(event, rows, actions) {
    const at = rows.findIndex((r) => r.server.key === event.target.dataset.key);
    if (at < 0) {
        return;
    }
    const row = rows[at];
    const handled = {
        ArrowDown: () => focusRow(event, rows[at + 1]),
        ArrowUp: () => focusRow(event, rows[at - 1]),
        Home: () => focusRow(event, rows[0]),
        End: () => focusRow(event, rows[rows.length - 1]),
        ArrowLeft: () =>
            row.hasReplicas && row.hidden === 0 ? actions.fold(row.server.key) : focusParent(event, rows, at),
        ArrowRight: () => (row.hidden > 0 ? actions.unfold(row.server.key) : focusRow(event, rows[at + 1])),
        Enter: () => (location.hash = serverHref(row.server.key)),
    }[event.key];
    if (handled) {
        event.preventDefault();
        handled();
    }

    function focusRow(e, target) {
        if (target) {
            actions.focusRow(target.server.key);
            e.currentTarget.querySelector(`[data-key="${CSS.escape(target.server.key)}"]`)?.focus();
        }
    }

    function focusParent(e, all, from) {
        const parent = all
            .slice(0, from)
            .reverse()
            .find((r) => r.level < all[from].level);
        focusRow(e, parent);
    }
}
