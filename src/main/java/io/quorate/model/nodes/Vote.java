package io.quorate.model.nodes;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Optional;

/**
 * One node's vote on whether it can reach a server that is suspected to have failed.
 *
 * @param countsTowardMajority whether the vote counts toward the majority; false for a Raft learner
 * @param detail the node's error, or the reason why it did not vote; may be empty
 */
public record Vote(
        String node,
        Optional<String> dataCenter,
        @JsonProperty("counts") boolean countsTowardMajority,
        State state,
        String detail) {

    /** The result of the node's latest attempt to reach the server. */
    public enum State {
        FAILED("cannot reach it"),
        REACHED("reaches it"),
        PENDING("has not voted yet"),
        /** The node gave no usable answer, for example because it is down or does not probe the server. */
        UNKNOWN("has no vote");

        private final String description;

        State(String description) {
            this.description = description;
        }
    }

    public static Vote of(PeerNode node, State state, String detail) {
        return new Vote(node.id(), node.dataCenter(), node.isVoter(), state, detail);
    }

    public String describe() {
        return node
                + dataCenter.map(name -> " in " + name).orElse("")
                + (countsTowardMajority ? " " : " (learner) ")
                + state.description;
    }
}
