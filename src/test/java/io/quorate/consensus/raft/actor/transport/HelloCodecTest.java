package io.quorate.consensus.raft.actor.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.quorate.consensus.raft.core.log.LogPosition;
import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.message.LogReport;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class HelloCodecTest {

    @Test
    void aHelloCarriesTheLogReport() {
        LogReport report = new LogReport(
                7, new LogPosition(7, 30), new LogPosition(6, 28), List.of(new Incarnation(new UUID(1, 2))));
        Payload hello = new Payload.Hello(
                /* wantsAnswer= */ true, /* member= */ true, List.of("a"), Map.of(), Optional.of(report));

        assertThat(ControlCodec.decode(ControlCodec.encode(hello))).isEqualTo(hello);
    }

    @Test
    void aHelloFromAnOlderVersionHasNoLogReport() throws IOException {
        byte[] oldFormatBytes = new CBORMapper()
                .writeValueAsBytes(Map.of(
                        "t", "hello", "wantsAnswer", true, "member", true, "nodes", List.of("a"), "labels", Map.of()));

        assertThat(ControlCodec.decode(oldFormatBytes))
                .isEqualTo(new Payload.Hello(true, true, List.of("a"), Map.of(), Optional.empty()));
    }
}
