/** Asks the node which failovers a command would start, such as acknowledging the recovery that blocks one. */
/** @import { Command, FailoverCheck, Json, State } from "../types.js" */
import { send } from "../api.js";
import { findCluster } from "../clusters.js";

/** @type {(state: State, command: Command) => Promise<FailoverCheck>} */
export async function checkFailovers(state, { unblocks, isFleetWide, clusterHint, subject }) {
    const { data, problem } = await send({ method: "GET", path: "pending-failovers" });
    if (problem) {
        return { sentences: [`This may start a failover. Quorate could not check: ${problem.detail}`] };
    }
    const cluster = isFleetWide ? undefined : findCluster(state, clusterHint ?? subject);
    /** @type {Json[]} */
    const pending = data.items;
    const sentences = pending
        .filter(({ blockedBy }) => blockedBy === unblocks?.obstacle)
        .filter(({ from }) => !unblocks?.server || from === unblocks.server)
        .filter(({ from }) => !cluster || cluster.servers.some(({ key }) => key === from))
        .map(({ from, to }) => `This fails ${from} over to ${to ?? "the best replica"} now.`);
    return { sentences };
}
