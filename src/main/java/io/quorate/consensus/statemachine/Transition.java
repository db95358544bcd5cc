package io.quorate.consensus.statemachine;

/** The state after a change, and the change's outcome. */
public record Transition(ReplicatedState state, Outcome outcome) {

    static Transition done(ReplicatedState state) {
        return new Transition(state, Outcome.done());
    }

    static Transition done(ReplicatedState state, long id) {
        return new Transition(state, new Outcome.Done(id));
    }

    static Transition refused(ReplicatedState unchanged, String reason) {
        return new Transition(unchanged, Outcome.refused(reason));
    }
}
