package io.quorate.demo.sandbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.FutureTask;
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

    @Test
    void aPortIsFreeWhileOtherThreadsStartProcesses() throws Exception {
        FutureTask<Void> spawning = new FutureTask<>(() -> {
            for (int i = 0; i < 100; i++) {
                new ProcessBuilder("true").start().waitFor();
            }
            return null;
        });
        new Thread(spawning).start();

        for (int i = 0; i < 1_000; i++) {
            try (ServerSocket socket = new ServerSocket(FreePort.allocate(), 1, InetAddress.getLoopbackAddress())) {
                assertThat(socket.isBound()).isTrue();
            }
        }
        spawning.get();
    }
}
