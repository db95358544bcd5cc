package io.quorate.consensus.log;

import io.quorate.consensus.journal.SnapshotEncoding;
import io.quorate.consensus.journal.StreamedSnapshot;
import io.quorate.consensus.raft.actor.wire.BinaryOut;
import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.RequestId;
import io.quorate.consensus.raft.core.session.Sessions;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.KeyValueChange;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.StateCodec;
import io.quorate.consensus.statemachine.Transition;
import java.util.Optional;

/**
 * The state that a standalone node or a shared backend keeps in its journal: the replicated state, and the results by
 * request ID. Replaying the journal rebuilds it. Raft does not use this class.
 */
public record JournalState(ReplicatedState state, Sessions sessions) implements StreamedSnapshot {

    public static final JournalState EMPTY = new JournalState(ReplicatedState.EMPTY, Sessions.EMPTY);

    public JournalState {
        sessions = sessions.withExtendedLimits();
    }

    Optional<Bytes> resultOf(RequestId requestId) {
        return sessions.result(requestId);
    }

    @Override
    public SnapshotEncoding encoding() {
        return SnapshotEncoding.framed(
                new BinaryOut(256).putBytes(sessions.encode()).toArray(), out -> StateCodec.encode(state, out));
    }

    /** Older versions stored only the state, without request results. */
    public static JournalState fromSnapshot(Object snapshot) {
        return snapshot instanceof ReplicatedState stateOnly
                ? new JournalState(stateOnly, Sessions.EMPTY)
                : (JournalState) snapshot;
    }

    public JournalState applyEvent(Object event) {
        if (event instanceof OlderEvent older) {
            return applyEvent(older.event());
        }
        Change change = event instanceof RequestedChange requested ? requested.change() : (Change) event;
        return applyEvent(event, change.applyTo(state));
    }

    /**
     * Applies an event whose transition is already computed.
     *
     * @param transition the result of applying the event's change to this state
     */
    JournalState applyEvent(Object event, Transition transition) {
        return new JournalState(
                transition.state(),
                event instanceof RequestedChange requested
                        ? sessions.withResult(
                                requested.requestId(),
                                encodeResult(requested.change(), transition.outcome()),
                                requested.acceptedAtMillis())
                        : sessions);
    }

    private static Bytes encodeResult(Change change, Outcome outcome) {
        return change instanceof KeyValueChange
                ? OutcomeCodec.encodeWithFingerprint(outcome, Bytes.wrap(StateCodec.encode(change)))
                : OutcomeCodec.encode(outcome);
    }
}
