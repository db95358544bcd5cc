/** One server, and the search across all servers. */
/** @import { Actions, Json, State, View } from "../types.js" */
import { path } from "../api.js";
import { findServer } from "../clusters.js";
import { removeTag, setTag } from "../commands/metadata.js";
import { h } from "../dom.js";
import { age, reasonText, seconds } from "../format.js";
import { mayOperate } from "../permissions.js";
import { findingList, serverStatus } from "../views/findings.js";
import { lagSection } from "../views/lag.js";
import { serverName } from "../views/parts.js";
import {
    article,
    button,
    callout,
    clusterLink,
    commandButton,
    facts,
    filters,
    loaded,
    pagedTable,
    section,
    serverLink,
    serverLinks,
    status,
    table,
    time,
} from "../views/widgets.js";

/** @type {(state: State, actions: Actions) => View} */
export function serversPage(state, actions) {
    return article(
        "Servers",
        filters(state, [
            ["q", "Name, version or server ID"],
            ["tag", "Tag"],
            ["state", "State", ["troubled", "primary", "not_replicating", "downtimed"]],
        ]),
        pagedTable(state, actions, "instances", "servers", [
            ["Server", (row) => serverLink(row.key)],
            ["Status", (row) => serverStatus(state, row.key)],
            ["Cluster", clusterLink],
            ["Source", (row) => serverLink(row.source)],
            ["Lag", (row) => row.lagSeconds !== null && seconds(row.lagSeconds)],
            ["Version", (row) => row.server?.version],
            ["Data center", (row) => row.location.dataCenter],
        ]),
    );
}

/** @type {(state: State, actions: Actions) => View} */
export function serverPage(state, actions) {
    const resource = actions.load(path`instances/${state.route.name}`);
    const key = resource.data?.key ?? state.route.name;
    const found = findServer(state, key);
    const menu = () => found && actions.dialogs.menu(found.cluster, found.server);
    const home = found && { cluster: found.cluster.name, clusterAlias: found.cluster.alias };
    const findings = found && findingList(state, found.server.findings, found.cluster, actions);
    const condition = findings ? null : serverStatus(state, key);
    return article(
        serverName(key),
        [
            h("a", { href: path`#/recoveries?instance=${key}` }, "Recoveries"),
            h("a", { href: path`#/audit?server=${key}` }, "Timeline"),
            found && mayOperate(state, found.cluster) && button("Actions", menu, { "data-menu": true }),
        ],
        findings && h("div", { class: "panel server-findings" }, findings),
        loaded(resource, (instance) => [
            instance.reach.failure &&
                callout("failing", `The values below are from the last successful probe. ${instance.reach.failure}`),
            h(
                "div",
                { class: "columns" },
                section("Status", overview({ ...instance, ...home }, condition, actions)),
                instance.server?.channels.map(channel),
                found && lagSection(found.cluster, actions, key),
                instance.server && settings(instance.server),
                section("Tags", tags(state, instance, actions)),
            ),
            discards(key, actions),
        ]),
    );
}

/** @type {(instance: Json, condition: View, actions: Actions) => View} */
function overview(instance, condition, actions) {
    const { notes, location, reach } = instance;
    /** @param {Json} period */
    const note = (period) =>
        period && [`${reasonText(period)} (${period.owner}), until `, time(period.until) ?? "ended"];
    return facts([
        ["Status", condition],
        ["Address", instance.key],
        ["Alias", instance.alias],
        ["Cluster", clusterLink(instance)],
        ["Replicas", serverLinks(instance.replicas)],
        ["Last seen", time(reach.lastSeen)],
        ["Failing since", time(reach.failingSince)],
        ["Location", [location.dataCenter, location.region, location.environment].filter(Boolean).join(", ")],
        ["Promotion rule", promotionRule(instance, actions)],
        ["Downtime", note(notes.downtime)],
        ["Cluster downtime", note(notes.clusterDowntime)],
        ["Maintenance", note(notes.maintenance)],
    ]);
}

/** @type {(instance: Json, actions: Actions) => View} */
function promotionRule({ key, promotionRule: rule, notes }, actions) {
    const registration = notes.registeredPromotionRule && actions.load(path`instances/${key}/candidate`).data;
    return h("span", { class: "promotion-rule" }, rule, registration && [", until ", time(registration.expiresAt)]);
}

/** @param {string | null} text */
const code = (text) => text && h("code", null, text);
/** @param {string | null} text */
const error = (text) => text && h("span", { class: "bad" }, text);
/** @param {Json} at */
const position = (at) => at && code(`${at.file}:${at.position}`);

/** @param {Json} link */
function channel(link) {
    /** @param {string} state */
    const thread = (state) => status(state === "running" ? "ok" : "warning", state);
    return section(
        `Replication ${link.name}`,
        facts([
            ["Source", link.isDetached ? `${link.source} (detached)` : serverLink(link.source)],
            ["I/O thread", thread(link.ioThread)],
            ["I/O error", error(link.ioError)],
            ["SQL thread", thread(link.sqlThread)],
            ["SQL error", error(link.sqlError)],
            ["Lag", link.lagSeconds === null ? "unknown" : seconds(link.lagSeconds)],
            ["Delay", link.delaySeconds ? seconds(link.delaySeconds) : null],
            ["Positioning", link.positioning],
            ["Received", position(link.read)],
            ["Applied", position(link.executed)],
            ["Retrieved GTIDs", code(link.retrievedGtids)],
            ["User", link.user],
            ["Filters", link.isFiltered],
        ]),
    );
}

/** @param {Json} server */
function settings({ binaryLog, gtid, semiSync, group, ...server }) {
    /** @type {(isEnabled: boolean, isActive: boolean) => string} */
    const side = (isEnabled, isActive) => (isActive ? "active" : isEnabled ? "enabled, not active" : "disabled");
    const replicas = semiSync?.isSourceEnabled
        ? `${semiSync.connectedReplicas} connected, ${semiSync.waitForReplicas} required`
        : null;
    const general = facts([
        ["Version", `${server.flavor} ${server.version}`],
        ["Server ID", server.serverId],
        ["Server UUID", code(server.serverUuid)],
        ["Uptime", age(server.uptimeSeconds * 1000)],
        ["read_only", server.isReadOnly],
        ["super_read_only", server.isSuperReadOnly],
        ["Semi-sync source", semiSync && side(semiSync.isSourceEnabled, semiSync.isSourceActive)],
        ["Semi-sync clients", replicas],
        ["Semi-sync replica", semiSync && side(semiSync.isReplicaEnabled, semiSync.isReplicaActive)],
        ["Group Replication", group && `${group.name}: ${group.role}, ${group.state}`],
    ]);
    const log = facts([
        ["Format", binaryLog ? [binaryLog.format, binaryLog.rowImage].filter(Boolean).join(", ") : "disabled"],
        ["Logs replica updates", binaryLog?.logsReplicaUpdates],
        ["Position", position(binaryLog?.end)],
        ["GTID mode", gtid.mode],
        ["Executed GTIDs", code(gtid.executed)],
        ["Purged GTIDs", code(gtid.purged)],
        ["Errant GTIDs", error(gtid.errant)],
        ["Pseudo-GTID", server.usesPseudoGtid],
    ]);
    return [section("Server", general), section("Binary log", log)];
}

/** @type {(server: string, actions: Actions) => View} */
function discards(server, actions) {
    const records = actions.load(path`instances/${server}/discarded`).data?.items ?? [];
    return (
        records.length > 0 &&
        section(
            "Discarded transactions",
            table(
                "discarded",
                [
                    ["Time", (row) => time(row.startedAt)],
                    ["By", (row) => row.method.replace("_", " ")],
                    ["GTIDs", (row) => code(row.gtids)],
                    ["State", (row) => row.state],
                    ["Export", (row) => row.exportFile && [code(row.exportFile), ` on ${row.exportNode}`]],
                ],
                records,
            ),
        )
    );
}

/** @type {(state: State, instance: Json, actions: Actions) => View} */
function tags(state, { key, notes }, actions) {
    /** @param {string[]} tag */
    const value = ([name, text]) =>
        h("span", { class: "tools spread" }, h("bdi", null, text), commandButton(state, actions, removeTag(key, name)));
    return [
        table(
            "tags",
            [
                ["Name", ([name]) => name],
                ["Value", value],
            ],
            Object.entries(notes.tags),
        ),
        h("p", null, commandButton(state, actions, setTag(key))),
    ];
}
