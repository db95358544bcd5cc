package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.log.Log;
import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.Member;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.message.AppendRequest;
import io.quorate.consensus.raft.core.message.AppendResponse;
import java.util.List;

/**
 * The leader's side of log replication (§5.3). The leader probes each peer until it finds a matching entry, then
 * pipelines entries (thesis §10.2.1) within a window of messages and bytes.
 */
final class Replication {

    private Replication() {}

    /**
     * Starts replicating to every member of the configuration, including learners and members that do not count towards
     * a quorum yet.
     */
    static void addPeers(Step step) {
        LeaderState leaderState = step.leaderState();
        for (Member member : step.state.configuration().orElseThrow().members()) {
            if (!member.id().equals(step.self)) {
                leaderState.peers.computeIfAbsent(
                        member.id(), id -> new Progress(step.state.log().lastIndex() + 1, step.now));
            }
        }
    }

    /**
     * Runs at the end of each step, so that the entries appended in one step are sent in as few messages as possible.
     */
    static void flush(Step step) {
        if (step.isLeader()) {
            step.leaderState().peers.forEach((id, progress) -> replicateTo(step, id, progress));
        }
    }

    /** Sends a heartbeat: the next probe in probe mode, and otherwise a request without entries. */
    static void sendHeartbeat(Step step, NodeId id, Progress progress) {
        progress.isProbeInFlight = false;
        if (progress.mode == Progress.Mode.REPLICATE
                && !progress.hasRespondedWithin(step.raftTimeouts.election(), step.now)) {
            progress.startProbing(progress.matchIndex + 1);
        }
        if (progress.mode == Progress.Mode.PROBE && canSendFrom(step, progress.nextIndex)) {
            sendProbe(step, id, progress);
            return;
        }
        Log log = step.state.log();
        boolean mayHaveLostMessage = progress.isStalled(2 * step.raftTimeouts.heartbeat(), step.now)
                && canSendFrom(step, progress.nextIndex);
        long prevIndex = mayHaveLostMessage ? progress.nextIndex - 1 : progress.matchIndex;
        send(step, id, progress, log.termAt(prevIndex).isPresent() ? prevIndex : 0, List.of());
    }

    static void onAppendResponse(Step step, NodeId from, Incarnation incarnation, AppendResponse response) {
        if (!step.isLeader() || response.term() != step.state.term()) {
            return;
        }
        Progress progress = step.leaderState().peers.get(from);
        if (progress == null) {
            return;
        }
        if (!recordResponse(step, from, progress, incarnation, response.round())) {
            return;
        }
        if (response.accepted()) {
            onAccepted(step, from, progress, response.index());
        } else if (response.index() < progress.matchIndex && response.round() > progress.matchRound) {
            onRolledBack(step, from, progress);
        } else {
            onRejected(step, progress, response);
        }
        Heartbeats.confirmRound(step);
        Commitment.advance(step);
        Transfers.sendTimeoutNowIfCaughtUp(step);
    }

    /** Sends a last message to a removed peer, to tell it that its removal is committed. */
    static void notifyRemovedPeer(Step step, NodeId id, Progress progress) {
        if (progress.mode == Progress.Mode.SNAPSHOT) {
            step.out.snapshotTransfersToStop.add(id);
        } else if (canSendFrom(step, progress.nextIndex)) {
            send(step, id, progress, progress.nextIndex - 1, List.of());
        }
    }

    /**
     * Records a response and returns whether to process it. A response is ignored if it comes from an incarnation
     * (storage identity) that lost acknowledged entries. A response from a new incarnation is ignored while the
     * incarnation in the configuration is still responding.
     */
    static boolean recordResponse(Step step, NodeId from, Progress progress, Incarnation incarnation, long round) {
        if (progress.rolledBackIncarnation.filter(incarnation::equals).isPresent()) {
            return false;
        }
        boolean isOtherIncarnation = progress.incarnation
                .filter(recordedIncarnation -> !recordedIncarnation.equals(incarnation))
                .isPresent();
        boolean isAdmitted = progress.incarnation
                .filter(recordedIncarnation -> step.isAdmitted(from, recordedIncarnation))
                .isPresent();
        if (isOtherIncarnation && isAdmitted && progress.hasRespondedWithin(step.raftTimeouts.election(), step.now)) {
            return false;
        }
        progress.recordResponse(incarnation, step.now);
        progress.ackedRound = Math.max(progress.ackedRound, round);
        return true;
    }

    /** Records that the peer's durable log matches the leader's up to this index. */
    static void onAccepted(Step step, NodeId id, Progress progress, long index) {
        long lastIndex = step.state.log().lastIndex();
        if (index > lastIndex) {
            throw Invariants.violation(
                    step.state, id + " acknowledged entry " + index + ", but the log ends at " + lastIndex);
        }
        if (index > progress.matchIndex) {
            progress.matchRound = step.leaderState().heartbeatRounds.current();
        }
        progress.recordMatch(index, step.now);
        progress.catchUp =
                progress.catchUp.onMatch(progress.matchIndex, lastIndex, step.now, step.raftTimeouts.election());
        if (progress.mode == Progress.Mode.PROBE) {
            progress.startReplicating();
        } else if (progress.mode == Progress.Mode.SNAPSHOT && canSendFrom(step, progress.matchIndex + 1)) {
            progress.startReplicating();
            step.out.snapshotTransfersToStop.add(id);
        }
    }

    /**
     * Handles a peer that has lost acknowledged entries. The peer's rejection shows that its log is behind what it
     * acknowledged. The rejection cannot be a delayed old message, because the leader sent the rejected request after
     * it had received the acknowledgement.
     */
    private static void onRolledBack(Step step, NodeId id, Progress progress) {
        if (progress.mode == Progress.Mode.SNAPSHOT) {
            step.out.snapshotTransfersToStop.add(id);
        }
        progress.markRolledBack(step.state.log().lastIndex(), step.now);
    }

    /** Falls back to probing, one message at a time. */
    static void onUnreachable(Step step, NodeId id) {
        Progress progress = step.isLeader() ? step.leaderState().peers.get(id) : null;
        if (progress != null && progress.mode == Progress.Mode.REPLICATE) {
            progress.startProbing(progress.matchIndex + 1);
            progress.isProbeInFlight = true;
        }
    }

    /** Whether the log still has the term of the entry before this index, which an append request needs. */
    static boolean canSendFrom(Step step, long index) {
        return step.state.log().termAt(index - 1).isPresent();
    }

    /**
     * Moves {@code nextIndex} back after a rejection. The follower reports the last index that may match, and its own
     * term at that index. The leader searches backwards from that index for an entry whose term is not higher, and
     * resumes after that entry (end of §5.3). A rejection may be stale, so {@code nextIndex} never increases and never
     * drops to {@code matchIndex} or below.
     */
    private static void onRejected(Step step, Progress progress, AppendResponse response) {
        boolean isStale = response.index() < progress.matchIndex || progress.mode == Progress.Mode.SNAPSHOT;
        if (isStale) {
            return;
        }
        long possibleMatchIndex = step.state.log().lastWithTermAtMost(response.index(), response.conflictTerm());
        if (response.index() < step.state.log().baseIndex()) {
            possibleMatchIndex = response.index();
        }
        long nextIndex = Math.max(progress.matchIndex, possibleMatchIndex) + 1;
        progress.startProbing(Math.min(progress.nextIndex, nextIndex));
    }

    private static void replicateTo(Step step, NodeId id, Progress progress) {
        progress.catchUp = progress.catchUp.onLogGrowth(step.state.log().lastIndex(), step.now);
        switch (progress.mode) {
            case PROBE -> {
                if (!canSendFrom(step, progress.nextIndex)) {
                    startSnapshotTransferIfActive(step, id, progress);
                } else if (!progress.isProbeInFlight) {
                    sendProbe(step, id, progress);
                }
            }
            case REPLICATE -> pipeline(step, id, progress);
            case SNAPSHOT -> {}
        }
    }

    /** Starts a snapshot transfer only if the peer has responded recently. */
    private static void startSnapshotTransferIfActive(Step step, NodeId id, Progress progress) {
        if (progress.hasRespondedWithin(step.raftTimeouts.election(), step.now)) {
            progress.awaitSnapshot();
            step.out.snapshotTransfersToStart.add(id);
        }
    }

    /** Sends one message, then waits for the response or the next heartbeat. An unreachable peer gets no entries. */
    private static void sendProbe(Step step, NodeId id, Progress progress) {
        boolean isUnreachable = !progress.hasRespondedWithin(step.raftTimeouts.election(), step.now)
                && step.now - step.leaderState().electedAt > step.raftTimeouts.election();
        progress.isProbeInFlight = true;
        send(
                step,
                id,
                progress,
                progress.nextIndex - 1,
                isUnreachable ? List.of() : nextBatch(step, progress.nextIndex));
    }

    private static void pipeline(Step step, NodeId id, Progress progress) {
        if (!canSendFrom(step, progress.nextIndex)) {
            startSnapshotTransferIfActive(step, id, progress);
            return;
        }
        RaftSettings settings = step.settings;
        while (progress.nextIndex <= step.state.log().lastIndex()
                && progress.canSendMore(settings.maxInflightMessages(), settings.maxInflightBytes())) {
            List<Entry> entries = nextBatch(step, progress.nextIndex);
            long lastIndex = progress.nextIndex + entries.size() - 1;
            long bytes = step.state.log().totalBytes(progress.nextIndex, lastIndex);
            send(step, id, progress, progress.nextIndex - 1, entries);
            progress.recordSent(lastIndex, bytes, step.now);
        }
        if (shouldSendCommit(step, progress)
                && step.state.log().termAt(progress.matchIndex).isPresent()) {
            send(step, id, progress, progress.matchIndex, List.of());
        }
    }

    /**
     * Whether to send the new commit index in a message of its own. That happens at once if a follower is waiting for
     * the commit, and otherwise on the next tick, provided that no other request has carried the index by then.
     */
    private static boolean shouldSendCommit(Step step, Progress progress) {
        boolean isCommitUnsent = progress.sentCommitIndex < Math.min(step.state.commitIndex, progress.matchIndex);
        return isCommitUnsent
                && (step.isTick || progress.sentCommitIndex < step.leaderState().commitIndexAwaitedByFollowers);
    }

    private static List<Entry> nextBatch(Step step, long from) {
        return step.state.log().batch(from, step.settings.maxAppendEntries(), step.settings.maxAppendBytes());
    }

    private static void send(Step step, NodeId id, Progress progress, long prevIndex, List<Entry> entries) {
        MutableState state = step.state;
        long term = prevIndex == 0 ? 0 : state.log().termAt(prevIndex).orElseThrow();
        long round = step.leaderState().heartbeatRounds.current();
        step.out.sendNow(id, new AppendRequest(state.term(), prevIndex, term, entries, state.commitIndex, round));
        progress.sentCommitIndex =
                Math.max(progress.sentCommitIndex, Math.min(state.commitIndex, prevIndex + entries.size()));
    }
}
