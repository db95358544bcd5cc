package io.quorate.demo.sandbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FreePortTest {

    /** Servers that start concurrently are all assigned their ports before any of them binds its port. */
    @Test
    void neverReturnsAPortTwice() {
        List<Integer> ports = IntStream.range(0, 1_000)
                .parallel()
                .map(i -> FreePort.allocate())
                .boxed()
                .toList();

        assertThat(ports).doesNotHaveDuplicates();
    }
}
