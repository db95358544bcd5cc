package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.Member;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The leader's replication state for one peer: nextIndex and matchIndex (Raft paper, figure 2), and the messages in
 * flight.
 */
final class Progress {

    /** The replication mode used for this peer. */
    enum Mode {
        /** The leader is searching for the last matching entry, one message at a time. */
        PROBE,
        /** The logs match, and the leader pipelines entries without waiting for responses. */
        REPLICATE,
        /** The peer needs entries that were compacted away. */
        SNAPSHOT
    }

    private record InFlight(long lastIndex, long bytes) {}

    Mode mode = Mode.PROBE;
    /** The peer's durable log is known to match the leader's up to this index. */
    long matchIndex;
    /**
     * The heartbeat round in which an acknowledgement last increased {@link #matchIndex}. Messages of later rounds were
     * sent after the leader had received that acknowledgement.
     */
    long matchRound;

    /**
     * An incarnation (storage identity) of the peer that lost entries after acknowledging them. Responses from this
     * incarnation are ignored.
     */
    Optional<Incarnation> rolledBackIncarnation = Optional.empty();

    /** The index of the next entry to send. */
    long nextIndex;
    /** Whether a probe message is unanswered. */
    boolean isProbeInFlight;
    /** The incarnation that {@link #matchIndex} refers to; empty until the peer responds. */
    Optional<Incarnation> incarnation = Optional.empty();

    OptionalLong lastResponseAt = OptionalLong.empty();
    /** The newest heartbeat round that the peer has acknowledged. */
    long ackedRound;
    /** The highest commit index sent to the peer. */
    long sentCommitIndex;

    CatchUp catchUp;

    private long bytesInFlight;
    private final Deque<InFlight> inFlight;
    /** When the first message in {@link #inFlight} became the oldest unacknowledged message. */
    private long oldestInFlightSince;

    Progress(long nextIndex, long now) {
        this(new ArrayDeque<>(), nextIndex, CatchUp.begin(nextIndex - 1, now));
    }

    private Progress(Deque<InFlight> inFlight, long nextIndex, CatchUp catchUp) {
        this.inFlight = inFlight;
        this.nextIndex = nextIndex;
        this.catchUp = catchUp;
    }

    Progress copy() {
        Progress copy = new Progress(new ArrayDeque<>(inFlight), nextIndex, catchUp);
        copy.mode = mode;
        copy.matchIndex = matchIndex;
        copy.matchRound = matchRound;
        copy.rolledBackIncarnation = rolledBackIncarnation;
        copy.isProbeInFlight = isProbeInFlight;
        copy.incarnation = incarnation;
        copy.lastResponseAt = lastResponseAt;
        copy.ackedRound = ackedRound;
        copy.sentCommitIndex = sentCommitIndex;
        copy.bytesInFlight = bytesInFlight;
        copy.oldestInFlightSince = oldestInFlightSince;
        return copy;
    }

    /**
     * Records a response. If it comes from a different incarnation, the progress of the previous incarnation is
     * discarded.
     */
    void recordResponse(Incarnation peerIncarnation, long now) {
        if (incarnation.isPresent() && !incarnation.get().equals(peerIncarnation)) {
            matchIndex = 0;
            ackedRound = 0;
            sentCommitIndex = 0;
            startProbing(nextIndex);
            catchUp = CatchUp.begin(nextIndex - 1, now);
        }
        incarnation = Optional.of(peerIncarnation);
        lastResponseAt = OptionalLong.of(now);
    }

    /**
     * Records that the peer has lost acknowledged entries. The peer is ignored until it responds with a new
     * incarnation.
     */
    void markRolledBack(long lastIndex, long now) {
        rolledBackIncarnation = incarnation;
        incarnation = Optional.empty();
        lastResponseAt = OptionalLong.empty();
        matchIndex = 0;
        ackedRound = 0;
        sentCommitIndex = 0;
        startProbing(lastIndex + 1);
        catchUp = CatchUp.begin(lastIndex, now);
    }

    /**
     * Whether the peer has responded with the member's admitted incarnation, so that its progress counts towards a
     * quorum.
     */
    boolean isAdmittedAs(Member member) {
        return incarnation.isPresent() && incarnation.equals(member.incarnation());
    }

    boolean hasRespondedWithin(long timeoutNanos, long now) {
        return lastResponseAt.isPresent() && now - lastResponseAt.getAsLong() < timeoutNanos;
    }

    void startProbing(long from) {
        mode = Mode.PROBE;
        nextIndex = from;
        isProbeInFlight = false;
        clearInFlight();
    }

    void startReplicating() {
        mode = Mode.REPLICATE;
        nextIndex = matchIndex + 1;
        isProbeInFlight = false;
        clearInFlight();
    }

    void awaitSnapshot() {
        mode = Mode.SNAPSHOT;
        isProbeInFlight = false;
        clearInFlight();
    }

    /** Records that the peer's log matches up to this index. */
    void recordMatch(long index, long now) {
        matchIndex = Math.max(matchIndex, index);
        nextIndex = Math.max(nextIndex, matchIndex + 1);
        while (!inFlight.isEmpty() && inFlight.getFirst().lastIndex <= index) {
            bytesInFlight -= inFlight.removeFirst().bytes;
            oldestInFlightSince = now;
        }
    }

    void recordSent(long lastIndex, long bytes, long now) {
        if (inFlight.isEmpty()) {
            oldestInFlightSince = now;
        }
        inFlight.addLast(new InFlight(lastIndex, bytes));
        bytesInFlight += bytes;
        nextIndex = lastIndex + 1;
    }

    boolean canSendMore(int maxMessages, long maxBytes) {
        return inFlight.size() < maxMessages && bytesInFlight < maxBytes;
    }

    int messagesInFlight() {
        return inFlight.size();
    }

    /** Whether a message has been unanswered for so long that it may be lost. */
    boolean isStalled(long timeoutNanos, long now) {
        return !inFlight.isEmpty() && now - oldestInFlightSince > timeoutNanos;
    }

    private void clearInFlight() {
        inFlight.clear();
        bytesInFlight = 0;
    }
}
