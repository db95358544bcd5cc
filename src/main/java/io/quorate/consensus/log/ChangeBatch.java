package io.quorate.consensus.log;

import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.RequestId;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.Formats;
import io.quorate.consensus.statemachine.Transition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Collects changes that are written to the journal together. Two kinds of change need no event and are left out: a
 * repeat of an earlier request, and a refused change that has no request ID.
 */
public final class ChangeBatch {

    private final long nowMillis;
    private final List<Object> events = new ArrayList<>();
    private JournalState state;

    public ChangeBatch(JournalState state, long nowMillis) {
        this.state = state;
        this.nowMillis = nowMillis;
    }

    /**
     * Applies the change and returns its encoded result. The result is valid only once the batch's events are durable.
     */
    public Bytes add(Change change, Optional<RequestId> requestId) {
        Optional<Bytes> previousResult = requestId.flatMap(state::resultOf);
        if (previousResult.isPresent()) {
            return previousResult.get();
        }
        Transition transition = change.applyTo(state.state());
        if (requestId.isPresent() || transition.outcome().isDone()) {
            Object event = requestId
                    .<Object>map(id -> new RequestedChange(id, change, nowMillis))
                    .orElse(change);
            int format = state.state().format();
            events.add(format < Formats.V10 ? new OlderEvent(event, format) : event);
            state = state.applyEvent(event, transition);
        }
        return OutcomeCodec.encode(transition.outcome());
    }

    public List<Object> events() {
        return Collections.unmodifiableList(events);
    }

    /** The state after the events. */
    public JournalState state() {
        return state;
    }
}
