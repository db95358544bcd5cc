package io.quorate.health.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestSenderTest {

    @ParameterizedTest
    @CsvSource({
        "alice@10.0.0.7, alice, 10.0.0.7",
        "alice@example.com@10.0.0.7 via 10.0.0.2, alice@example.com, 10.0.0.7",
        "bob@0:0:0:0:0:0:0:1, bob, 0:0:0:0:0:0:0:1",
        "10.0.0.7 via 10.0.0.2, , 10.0.0.7",
        "alice@example.com, alice@example.com, ",
        "jmx:alice, alice, JMX",
        "jmx, , JMX",
        "'', , "
    })
    void separatesTheUserFromTheOrigin(String requestedBy, @Nullable String user, @Nullable String origin) {
        assertThat(RequestSender.parse(requestedBy))
                .isEqualTo(new RequestSender(Optional.ofNullable(user), Optional.ofNullable(origin)));
    }
}
