/** Recoveries with their steps on a scale of milliseconds. */
import { acknowledge } from "../commands/fleet.js";
import { h, lazy } from "../dom.js";
import { endTone } from "../fleet.js";
import { count, moment, span } from "../format.js";
import { mayRun } from "../permissions.js";
import { recoveryHref } from "../route.js";
import { icon, mark, serverName } from "./parts.js";
import { bullets, button } from "./widgets.js";

export function recoveries(state, list, actions) {
    return (
        list.length > 0 &&
        h(
            "section",
            { class: "stack", key: "recoveries" },
            h("h2", null, "Recent recoveries"),
            recoveryCards(state, list, actions),
        )
    );
}

export function recoveryCards(state, list, actions) {
    return h(
        "div",
        { class: "recoveries" },
        list.map((recovery, i) => {
            const open =
                i === 0 || recovery.endedAt === null ? !state.folded.has(recovery.uid) : state.opened.has(recovery.uid);
            const now = recovery.endedAt === null ? state.now + state.clockOffset : 0;
            const mayWrite = mayRun(state, acknowledgement(recovery));
            return lazy(recovery.uid, recoveryCard, recovery, open, now, mayWrite, actions);
        }),
    );
}

function recoveryCard(recovery, isOpen, now, mayWrite, actions) {
    const outcome = recovery.endedAt === null ? "recovering" : endTone(recovery);
    const verdict = recovery.cost && `${recovery.cost.label}. `;
    const lasted = (recovery.endedAt ?? now) - recovery.startedAt;
    return h(
        "article",
        { class: `recovery ${outcome}`, flash: outcome },
        h(
            "header",
            { class: "recovery-head" },
            h(
                "button",
                {
                    type: "button",
                    class: "recovery-toggle",
                    "aria-expanded": isOpen,
                    onclick: () => actions.toggleRecovery(recovery.uid, isOpen),
                },
                icon("fold", isOpen ? "turned" : ""),
                h("span", { class: "recovery-title" }, icon(outcome), h("span", null, verdict, title(recovery))),
            ),
            figure(recovery, Math.max(0, lasted)),
        ),
        isOpen
            ? [
                  about(recovery),
                  troubles(recovery),
                  footer(recovery, mayWrite, actions),
                  waterfall(recovery, Math.max(0, lasted)),
              ]
            : null,
    );
}

/** The card's one duration: how long writes were unavailable or, if that is unknown, how long the recovery took. */
function figure({ writeOutageMs, endedAt }, lasted) {
    const label = writeOutageMs !== null ? "Writes unavailable " : endedAt === null ? "Running for " : "Took ";
    const value = h("span", { class: "recovery-span" }, span(writeOutageMs ?? lasted));
    return h("span", { class: "recovery-figure" }, label, value);
}

function acknowledgement({ uid, failed, clusterAlias, cluster }) {
    return acknowledge(uid, failed, clusterAlias || cluster);
}

function title(recovery) {
    const failed = serverName(recovery.failed);
    if (recovery.isPlanned) {
        const outcome = recovery.endedAt !== null && !recovery.successful ? " failed" : "";
        const successor = recovery.successor && [" to ", serverName(recovery.successor)];
        return ["Planned takeover from ", failed, successor, outcome];
    }
    if (recovery.endedAt === null) {
        return ["Recovering ", failed];
    }
    if (!recovery.successful) {
        return recovery.cost && recovery.successor
            ? [serverName(recovery.successor), " replaced ", failed, ", with errors"]
            : ["Failed to recover ", failed];
    }
    return recovery.successor && recovery.successor !== recovery.failed
        ? [serverName(recovery.successor), " replaced ", failed]
        : ["Recovered ", failed];
}

function about(recovery) {
    return h(
        "div",
        { class: "recovery-about" },
        recovery.cost && h("p", { class: "recovery-cost" }, `${recovery.cost.summary}.`),
        !recovery.isPlanned && h("p", null, `${recovery.label}: ${recovery.sentence}.`.replace(/(: |\.)\.$/, ".")),
        recovery.evidence.length === 0
            ? null
            : h(
                  "details",
                  null,
                  h("summary", null, `Evidence (${recovery.evidence.length})`),
                  bullets(recovery.evidence),
              ),
        h(
            "p",
            { class: "quiet" },
            `Started ${moment(recovery.startedAt, Date.now())}`,
            recovery.node ? [" on ", h("bdi", null, recovery.node)] : null,
            " · ",
            h("a", { href: recoveryHref(recovery.uid) }, "Details"),
        ),
    );
}

/** Each step with the time since the start. A step that tells how long it took is a bar that ends at its time. */
function waterfall(recovery, lasted) {
    const steps = recovery.steps.filter((step) => !recovery.evidence.includes(step.message));
    const first = Math.min(0, ...steps.map((step) => step.ms));
    // Fencing and rejoin add steps hours later. They are drawn at the right edge, so that they do not flatten the bars.
    const last = Math.max(lasted, ...steps.map((step) => step.ms).filter((ms) => ms <= 2 * lasted), 1);
    const whole = last - first;
    return h(
        "ol",
        { class: "steps", "aria-label": "Steps, with milliseconds since the start" },
        steps.map((step) => {
            const took = Math.min(Number(/: (\d+) ms$/.exec(step.message)?.[1] ?? 0), step.ms - first);
            const left = Math.min(100, (100 * (step.ms - took - first)) / whole);
            const width = Math.min(100 - left, (100 * took) / whole);
            return h(
                "li",
                { key: step.id, class: "step" },
                h("span", { class: "step-ms" }, `${step.ms < 0 ? "−" : "+"}${grouped(Math.abs(step.ms))} ms`),
                h(
                    "span",
                    { class: "step-track", "aria-hidden": "true" },
                    h("span", {
                        class: took > 0 ? "step-bar" : "step-tick",
                        style: { "margin-left": `${left.toFixed(2)}%`, width: `${width.toFixed(2)}%` },
                    }),
                ),
                h("span", { class: "step-message" }, step.message),
            );
        }),
    );
}

function grouped(ms) {
    return Math.round(ms).toLocaleString("en");
}

function troubles(recovery) {
    const lost = recovery.lostReplicas;
    return [
        lost.length === 0
            ? null
            : h(
                  "p",
                  { class: "lost" },
                  icon("warning"),
                  h(
                      "span",
                      null,
                      `${count(lost.length, "replica", "replicas")} could not be repointed: `,
                      lost.map((key, i) => [i > 0 ? ", " : "", serverName(key)]),
                  ),
              ),
        recovery.errors.map((text) => h("p", { class: "lost" }, icon("failing"), text)),
    ];
}

function footer(recovery, mayWrite, actions) {
    if (recovery.endedAt === null) {
        return null;
    }
    if (recovery.isAcknowledged) {
        return h("p", { class: "quiet acknowledged" }, icon("ok"), acknowledgedSentence(recovery.acknowledgement));
    }
    if (!recovery.needsAcknowledgement) {
        return null;
    }
    const open = () => actions.dialogs.open(acknowledgement(recovery));
    return h(
        "p",
        { class: "recovery-foot" },
        mark("quiet", "not acknowledged", "May block the next automatic recovery of the cluster"),
        mayWrite && button("Acknowledge", open, { "data-command": "acknowledge" }),
    );
}

function acknowledgedSentence(by) {
    if (by === null) {
        return "Acknowledged";
    }
    const when = by.at === null ? "" : `, ${moment(by.at, Date.now())}`;
    return `Acknowledged by ${by.owner || "an unnamed user"}${when}: ${by.comment}`;
}
