package io.quorate.consensus.raft.actor;

import io.quorate.consensus.raft.actor.wire.BinaryIn;
import io.quorate.consensus.raft.actor.wire.BinaryOut;
import io.quorate.consensus.raft.core.log.Bytes;
import java.util.Arrays;

/**
 * The data of a command entry: a command for the state machine, or an update of the {@link RaftMetadata}. The first
 * byte gives the kind.
 */
sealed interface LogCommand {

    byte STATE_MACHINE_COMMAND = 0;
    byte NODE_LIST_APPLIED = 1;
    byte AKKA_SEED_CHOSEN = 2;

    record ForStateMachine(Bytes data) implements LogCommand {}

    /** Records that the membership now matches this configured node list. */
    record NodeListApplied(String nodes) implements LogCommand {}

    /** Records the address of the node that may start the Akka cluster. */
    record AkkaSeedChosen(String address, int epoch) implements LogCommand {}

    default Bytes encode() {
        if (this instanceof ForStateMachine command) {
            byte[] bytes = new byte[command.data().size() + 1];
            bytes[0] = STATE_MACHINE_COMMAND;
            System.arraycopy(
                    command.data().unsafeArray(), 0, bytes, 1, command.data().size());
            return Bytes.wrap(bytes);
        }
        BinaryOut out = new BinaryOut(64);
        if (this instanceof NodeListApplied nodeList) {
            out.putByte(NODE_LIST_APPLIED).putText(nodeList.nodes());
        } else {
            AkkaSeedChosen seed = (AkkaSeedChosen) this;
            out.putByte(AKKA_SEED_CHOSEN).putText(seed.address()).putInt(seed.epoch());
        }
        return Bytes.wrap(out.toArray());
    }

    /**
     * Decodes an entry's data.
     *
     * @throws IllegalArgumentException if this version does not know the command
     */
    static LogCommand decode(Bytes data) {
        byte[] bytes = data.unsafeArray();
        if (bytes.length > 0 && bytes[0] == STATE_MACHINE_COMMAND) {
            return new ForStateMachine(Bytes.wrap(Arrays.copyOfRange(bytes, 1, bytes.length)));
        }
        BinaryIn in = new BinaryIn(bytes);
        byte kind = in.getByte();
        return switch (kind) {
            case NODE_LIST_APPLIED -> new NodeListApplied(in.getText());
            case AKKA_SEED_CHOSEN -> new AkkaSeedChosen(in.getText(), in.getInt());
            default ->
                throw new IllegalArgumentException(
                        "unknown command kind " + kind + " in the Raft log: upgrade this node");
        };
    }
}
