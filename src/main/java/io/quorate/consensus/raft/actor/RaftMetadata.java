package io.quorate.consensus.raft.actor;

import io.quorate.consensus.raft.actor.wire.BinaryIn;
import io.quorate.consensus.raft.actor.wire.BinaryOut;
import io.quorate.consensus.raft.core.log.Bytes;
import java.util.Optional;

/**
 * The replicated state of the Raft layer itself, kept beside that of the state machine.
 *
 * @param appliedNodeList the configured node list that was last applied to the membership. Membership changes that an
 *     operator makes afterwards stay in effect until a different list is configured
 * @param akkaSeed the node that may start the Akka cluster
 */
record RaftMetadata(Optional<String> appliedNodeList, Optional<AkkaSeed> akkaSeed) {

    static final RaftMetadata EMPTY = new RaftMetadata(Optional.empty(), Optional.empty());

    private static final byte VERSION = 1;

    /**
     * The first seed node of the Akka cluster.
     *
     * @param epoch increases each time a seed node is chosen
     */
    record AkkaSeed(String address, int epoch) {}

    RaftMetadata with(LogCommand command) {
        if (command instanceof LogCommand.NodeListApplied nodeList) {
            return new RaftMetadata(Optional.of(nodeList.nodes()), akkaSeed);
        }
        if (command instanceof LogCommand.AkkaSeedChosen chosenSeed
                && akkaSeed.map(AkkaSeed::epoch).orElse(0) < chosenSeed.epoch()) {
            return new RaftMetadata(
                    appliedNodeList, Optional.of(new AkkaSeed(chosenSeed.address(), chosenSeed.epoch())));
        }
        return this;
    }

    Bytes encode() {
        return Bytes.wrap(new BinaryOut(64)
                .putByte(VERSION)
                .putOptional(appliedNodeList, BinaryOut::putText)
                .putOptional(
                        akkaSeed, (out, seed) -> out.putText(seed.address()).putInt(seed.epoch()))
                .toArray());
    }

    static RaftMetadata decode(Bytes bytes) {
        BinaryIn in = new BinaryIn(bytes.unsafeArray());
        if (in.getByte() != VERSION) {
            throw new IllegalArgumentException("the Raft metadata was written by a newer version: upgrade this node");
        }
        return new RaftMetadata(
                in.getOptional(BinaryIn::getText),
                in.getOptional(input -> new AkkaSeed(input.getText(), input.getInt())));
    }
}
