package io.quorate.consensus.raft.actor;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.serialization.DisabledJavaSerializer;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import com.typesafe.config.ConfigFactory;
import io.quorate.consensus.raft.actor.storage.JournalEvent;
import io.quorate.consensus.raft.actor.storage.StoredSnapshot;
import io.quorate.consensus.raft.actor.transport.WireMessage;
import io.quorate.consensus.statemachine.ReplicatedState;
import java.io.NotSerializableException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Java deserialization of a peer's messages would allow remote code execution. */
class NoJavaSerializationTest {

    private final ActorTestKit kit = ActorTestKit.create("no-java-serialization", ConfigFactory.load());

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void javaSerializationIsDisabled() {
        Serialization serialization = SerializationExtension.get(kit.system());
        assertThat(serialization.serialize(new ArrayList<>(List.of("anything"))).isFailure())
                .isTrue();
        byte[] serializedString = {(byte) 0xac, (byte) 0xed, 0, 5, 't', 0, 1, 'x'};
        int javaSerializerId = 1;
        assertThat(serialization
                        .deserialize(serializedString, javaSerializerId, "")
                        .isFailure())
                .isTrue();
    }

    @Test
    void everyStoredOrSentTypeHasItsOwnSerializer() throws NotSerializableException {
        Serialization serialization = SerializationExtension.get(kit.system());
        for (Class<?> type :
                List.of(JournalEvent.class, StoredSnapshot.class, WireMessage.class, ReplicatedState.class)) {
            assertThat(serialization.serializerFor(type))
                    .as(type.getSimpleName())
                    .isNotInstanceOf(DisabledJavaSerializer.class);
        }
    }
}
