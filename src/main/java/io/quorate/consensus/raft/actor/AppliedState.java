package io.quorate.consensus.raft.actor;

import io.quorate.consensus.journal.StreamedSnapshot;
import io.quorate.consensus.raft.actor.storage.StoredSnapshot;
import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.log.RequestId;
import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.session.Sessions;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The state built by applying the Raft log: the state machine's state, the {@link RaftMetadata} and the
 * {@link Sessions}, which hold the result of each recent command by request ID. Not thread-safe.
 */
public final class AppliedState<S> {

    private final StateMachine<S> machine;

    private S state;
    private RaftMetadata metadata = RaftMetadata.EMPTY;
    private Sessions sessions = Sessions.EMPTY;

    public AppliedState(StateMachine<S> machine) {
        this.machine = machine;
        this.state = machine.empty();
    }

    S state() {
        return state;
    }

    RaftMetadata metadata() {
        return metadata;
    }

    Optional<Bytes> result(RequestId request) {
        return sessions.result(request);
    }

    /**
     * Applies a command and returns its result. If its request ID was already applied, returns the earlier result
     * instead.
     */
    public Bytes apply(Entry.Command command, long index, long timestampMillis) {
        Optional<Bytes> previousResult = command.request().flatMap(sessions::result);
        if (previousResult.isPresent()) {
            return previousResult.get();
        }
        Bytes result = Bytes.EMPTY;
        LogCommand decoded = LogCommand.decode(command.data());
        if (decoded instanceof LogCommand.ForStateMachine machineCommand) {
            StateMachine.Applied<S> applied = machine.apply(state, machineCommand.data(), index, timestampMillis);
            state = applied.state();
            result = applied.result();
        } else {
            metadata = metadata.with(decoded);
        }
        if (machine.usesExtendedSessions(state)) {
            sessions = sessions.withExtendedLimits();
        }
        if (command.request().isPresent()) {
            sessions = sessions.withResult(command.request().get(), result, timestampMillis);
        }
        return result;
    }

    /** @throws IllegalArgumentException if the snapshot cannot be decoded */
    public void restore(StoredSnapshot snapshot) {
        StoredSnapshot.Content content = snapshot.content();
        state = machine.restore(content.state());
        sessions = Sessions.decode(content.sessions());
        metadata = RaftMetadata.decode(content.metadata());
    }

    /** Captures the current state. The returned supplier encodes it later, on any thread. */
    Supplier<StreamedSnapshot> capture(Optional<SnapshotMeta> meta) {
        S capturedState = state;
        Sessions capturedSessions = sessions;
        RaftMetadata capturedMetadata = metadata;
        return () -> StoredSnapshot.of(
                meta.orElseThrow(),
                capturedSessions.encode(),
                capturedMetadata.encode(),
                out -> machine.snapshot(capturedState, out));
    }
}
