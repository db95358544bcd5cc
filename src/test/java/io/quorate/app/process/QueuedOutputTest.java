package io.quorate.app.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class QueuedOutputTest {

    @Test
    void dropsOnlyTheLinesThatOverflowTheQueueWhileTheDestinationIsBlocked() throws IOException, InterruptedException {
        CompletableFuture<Void> unblockSignal = new CompletableFuture<>();
        ByteArrayOutputStream destination = new ByteArrayOutputStream() {
            @Override
            public void flush() {
                unblockSignal.join();
            }
        };
        QueuedOutput output = QueuedOutput.start("test-output", destination, 4);
        output.write("a\n".getBytes(UTF_8));
        await().atMost(Duration.ofMinutes(1))
                .until(() -> !output.currentWriteDuration().isZero());
        for (String line : new String[] {"b\n", "c\n", "d\n", "e\n"}) {
            output.write(line.getBytes(UTF_8));
        }
        output.drain(Duration.ofMillis(10));

        unblockSignal.complete(null);
        output.drain(Duration.ofMinutes(1));
        assertThat(destination.toString(UTF_8)).matches("a\nb\nc\n.*dropped 4 bytes.*\n");
        assertThat(output.currentWriteDuration()).isZero();
    }
}
