/** The Quorate nodes by data center, and their current failure votes. */
/** @import { Actions, Json, State, View } from "../types.js" */
import { transferLeadership } from "../commands/fleet.js";
import { h } from "../dom.js";
import { count, span } from "../format.js";
import { uncertainty } from "../health.js";
import { findingList } from "../views/findings.js";
import { tallyView } from "../views/votes.js";
import { article, callout, commandButton, facts, loaded, section, status } from "../views/widgets.js";

/** @type {(state: State, actions: Actions) => View} */
export function nodesPage(state, actions) {
    const raft = state.session.hasRaft ? actions.load("raft").data : undefined;
    // The more severe findings are in the notices of every page.
    const notes = state.serviceFindings.filter((finding) => finding.severity === "info");
    const idle = h("p", { class: "hint" }, "No vote is open. The leader starts one when it cannot reach a source.");
    return article(
        "Nodes",
        null,
        findingList(state, notes, undefined, actions),
        loaded(actions.load("nodes"), (report) => [
            report.warnings.map((/** @type {string} */ text) => callout("warning", text)),
            facts([
                ["Leader", report.leader ?? status("failing", "No leader")],
                ["Term", raft?.term],
                ["Commit index", raft?.log.commitIndex],
                ["Failure agreement", report.failureAgreement],
                ["Probe assignment", report.probeAssignment],
            ]),
            h("div", { class: "columns nodes" }, dataCenters(state, actions, report, raft?.members ?? [])),
        ]),
        loaded(actions.load("votes", 1000), ({ tallies }) =>
            tallies.length > 0 ? tallies.map(tallyView) : section("Failure votes", idle),
        ),
    );
}

/** @type {(state: State, actions: Actions, report: {self: string, nodes: Json[]}, members: Json[]) => View} */
function dataCenters(state, actions, { self, nodes }, members) {
    /** @param {Json} node */
    const card = (node) => {
        const member = members.find(({ id }) => id === node.id);
        const canLead = member?.voter && !node.leads && isReachable(node) && !uncertainty(state);
        const transfer = canLead && commandButton(state, actions, transferLeadership(node.id));
        const role = node.leads ? "Leader" : node.voter ? "Follower" : "Learner";
        return facts([
            ["Node", [h("strong", null, node.id), node.id === self && " (this node)"]],
            ["Role", h("span", { class: "tools spread" }, role, transfer)],
            ["Status", condition(node)],
            ["Log lag", node.logLag === null ? null : count(node.logLag, "entry", "entries")],
            ["Last contact", member?.lastContactMillis ? `${span(member.lastContactMillis)} ago` : null],
            ["Votes on failures", node.canVote && isReachable(node)],
            ["Probed servers", node.probedServers],
            ["Version", member?.version],
        ]);
    };
    return [...new Set(nodes.map((node) => node.dataCenter))].sort().map((name) => {
        const here = nodes.filter((node) => node.dataCenter === name);
        const voters = count(here.filter((node) => node.voter).length, "voter", "voters");
        return section(`${name ?? "No data center"}: ${voters}`, here.map(card));
    });
}

/** @param {Json} node */
function isReachable({ active, reachable }) {
    return active && reachable !== false;
}

/** @param {Json} node */
function condition(node) {
    if (!isReachable(node)) {
        return status("failing", "Unreachable");
    }
    return node.impaired ? status("warning", "Impaired") : status("ok", "Active");
}
