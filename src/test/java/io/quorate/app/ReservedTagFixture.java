package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.control.observe.readmodel.LiveReadModel;
import io.quorate.model.InstanceKey;
import java.lang.reflect.Field;

/** Stores a tag as a crashed leader would have left it. No request can do that, and a node does not expose its log. */
final class ReservedTagFixture {

    private ReservedTagFixture() {}

    static void put(LocalNode node, InstanceKey server, String name, String value) {
        assertThat(logOf(node)
                        .propose(new MetadataChange.PutTag(server, name, value))
                        .toCompletableFuture()
                        .join()
                        .isDone())
                .isTrue();
    }

    private static ReplicatedLog logOf(LocalNode node) {
        try {
            Field log = LiveReadModel.class.getDeclaredField("log");
            log.setAccessible(true);
            return (ReplicatedLog) log.get(node.readModel());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot reach the node's log", e);
        }
    }
}
