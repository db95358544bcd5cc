package io.quorate.consensus.log;

import akka.serialization.SerializerWithStringManifest;
import io.quorate.consensus.raft.actor.wire.BinaryIn;
import io.quorate.consensus.raft.actor.wire.BinaryOut;
import io.quorate.consensus.raft.core.log.RequestId;
import io.quorate.consensus.raft.core.session.Sessions;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.Formats;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.StateCodec;

/** The Akka serializer for journal events and snapshots, based on {@link StateCodec}. */
public final class StateSerializer extends SerializerWithStringManifest {

    private static final String CHANGE = "change";
    private static final String STATE = "state";
    private static final String REQUESTED_CHANGE = "requested";
    /** The manifest of a {@link JournalState}. Existing journals contain this value, so it must not change. */
    private static final String JOURNAL_STATE = "kept";

    /** Unique among serializers and stored in every row: never change it. */
    @Override
    public int identifier() {
        return 741_001;
    }

    @Override
    public String manifest(Object value) {
        if (value instanceof OlderEvent older) {
            return manifest(older.event());
        }
        if (value instanceof Change) {
            return CHANGE;
        }
        if (value instanceof RequestedChange) {
            return REQUESTED_CHANGE;
        }
        return value instanceof JournalState ? JOURNAL_STATE : STATE;
    }

    @Override
    public byte[] toBinary(Object value) {
        return value instanceof OlderEvent(Object event, int format)
                ? toBinary(event, format)
                : toBinary(value, Formats.CURRENT);
    }

    private static byte[] toBinary(Object value, int format) {
        if (value instanceof Change change) {
            return StateCodec.encode(change, format);
        }
        if (value instanceof RequestedChange requestedChange) {
            return new BinaryOut(256)
                    .putText(requestedChange.requestId().text())
                    .putLong(requestedChange.acceptedAtMillis())
                    .putByteArray(StateCodec.encode(requestedChange.change(), format))
                    .toArray();
        }
        if (value instanceof JournalState journalState) {
            return journalState.encoding().toArray();
        }
        return StateCodec.encode((ReplicatedState) value);
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) {
        BinaryIn in = new BinaryIn(bytes);
        return switch (manifest) {
            case CHANGE -> StateCodec.decodeChange(bytes);
            case STATE -> StateCodec.decodeState(bytes);
            case REQUESTED_CHANGE -> {
                RequestId requestId = new RequestId(in.getText());
                long acceptedAtMillis = in.getLong();
                yield new RequestedChange(requestId, StateCodec.decodeChange(in.getByteArray()), acceptedAtMillis);
            }
            case JOURNAL_STATE -> {
                Sessions sessions = Sessions.decode(in.getBytes());
                yield new JournalState(StateCodec.decodeState(in.getStream()), sessions);
            }
            default -> throw new IllegalArgumentException("unknown kind of stored value: " + manifest);
        };
    }
}
