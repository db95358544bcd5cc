package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.log.RequestId;
import io.quorate.consensus.raft.core.membership.NodeId;
import java.util.Optional;
import java.util.function.Consumer;

/** One attempt by a client to run an operation on one node. */
record Request(RegisterCommand command, Optional<RequestId> id, Consumer<Answer> replyHandler) {

    sealed interface Answer {}

    /** The request was executed. A write returns the state machine's result, and a read returns the value. */
    record Done(String result, Optional<String> value) implements Answer {}

    /** This attempt certainly has no effect. */
    record Refused(Optional<NodeId> leader) implements Answer {}

    boolean isRead() {
        return id.isEmpty();
    }

    void answer(Answer answer) {
        replyHandler.accept(answer);
    }

    @Override
    public String toString() {
        return id.map(RequestId::text).orElse("read") + " " + command;
    }
}
