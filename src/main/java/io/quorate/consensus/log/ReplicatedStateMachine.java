package io.quorate.consensus.log;

import io.quorate.consensus.raft.actor.StateMachine;
import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.Formats;
import io.quorate.consensus.statemachine.KeyValueChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.StateCodec;
import io.quorate.consensus.statemachine.Transition;
import io.quorate.model.Verdict;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** Adapts {@link Change} and {@link ReplicatedState} to Raft's byte-oriented state machine interface. */
public final class ReplicatedStateMachine implements StateMachine<ReplicatedState> {

    /** This node's proposals in flight, by their encoding. Their validation has decoded them already. */
    private final Map<Bytes, Change> proposedChanges = new ConcurrentHashMap<>();

    /** Until the proposal completes, applying its change does not decode that change again. Thread-safe. */
    void keepDecoded(ValidatedChange validated, CompletionStage<?> proposal) {
        // Decoding a key-value change is as cheap as looking it up.
        if (!(validated.change() instanceof KeyValueChange)) {
            proposedChanges.put(validated.encoded(), validated.change());
            proposal.whenComplete((result, failure) -> proposedChanges.remove(validated.encoded()));
        }
    }

    @Override
    public ReplicatedState empty() {
        return ReplicatedState.EMPTY;
    }

    @Override
    public Applied<ReplicatedState> apply(ReplicatedState state, Bytes command, long index, long stampMillis) {
        Change proposed = proposedChanges.isEmpty() ? null : proposedChanges.get(command);
        Change change = proposed != null ? proposed : StateCodec.decodeChange(command.unsafeArray());
        Transition transition = change.applyTo(state);
        return new Applied<>(
                transition.state(),
                change instanceof KeyValueChange && state.format() >= Formats.V2
                        ? OutcomeCodec.encodeWithFingerprint(transition.outcome(), command)
                        : OutcomeCodec.encode(transition.outcome()));
    }

    @Override
    public boolean usesExtendedSessions(ReplicatedState state) {
        // From format V2 on, every node supports the larger table of results by request ID.
        return state.format() >= Formats.V2;
    }

    @Override
    public Verdict checkPeer(Map<String, String> labels) {
        long format = Capabilities.advertisedFormat(labels);
        return format >= Formats.MINIMUM
                ? Verdict.allowed()
                : Verdict.refused("it supports log format " + format + ", and this release needs format "
                        + Formats.MINIMUM + ". " + Formats.UPGRADE_REMEDY);
    }

    @Override
    public void snapshot(ReplicatedState state, OutputStream out) throws IOException {
        StateCodec.encode(state, out);
    }

    @Override
    public ReplicatedState restore(InputStream snapshot) {
        return StateCodec.decodeState(snapshot);
    }
}
