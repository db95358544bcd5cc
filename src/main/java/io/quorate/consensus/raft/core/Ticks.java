package io.quorate.consensus.raft.core;

/** Runs the time-based rules on each tick. */
final class Ticks {

    private Ticks() {}

    static void onTick(Step step) {
        MutableState state = step.state;
        step.isTick = true;
        if (step.now - state.lastTickAt > step.raftTimeouts.election() / 2) {
            onPause(step);
        }
        state.lastTickAt = step.now;
        Heartbeats.onTick(step);
        Elections.onTick(step);
        ForwardedReads.onTick(step);
        Transfers.onTick(step);
    }

    /**
     * Handles a process pause, such as a stop signal, CPU starvation or a VM migration. The clock may have paused too,
     * so the lease must be confirmed again. Timeouts are postponed until the messages that arrived during the pause
     * have been read.
     */
    private static void onPause(Step step) {
        long graceUntil = step.now + 2 * step.raftTimeouts.heartbeat();
        step.state.leaderState.ifPresent(leaderState -> {
            leaderState.heartbeatRounds.invalidateLease();
            leaderState.graceUntil = graceUntil;
        });
        if (step.state.electionDeadline - graceUntil < 0) {
            step.state.electionDeadline = graceUntil;
        }
    }
}
