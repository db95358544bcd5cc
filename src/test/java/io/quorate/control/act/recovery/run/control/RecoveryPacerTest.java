package io.quorate.control.act.recovery.run.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.model.InstanceKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class RecoveryPacerTest {
    /** The clock stands still, so a failure that held up the queue would do so for ever. */
    @Test
    @Timeout(60)
    void refutedFailuresDoNotHoldUpTheQueue() {
        List<Runnable> tasks = new ArrayList<>();
        RecoveryPacer pacer = new RecoveryPacer(new ThreadTasks(tasks::add, () -> Instant.EPOCH), () -> 100);
        List<InstanceKey> servers = IntStream.range(0, 20)
                .mapToObj(port -> new InstanceKey("db", port))
                .toList();
        servers.forEach(server -> pacer.enqueue(server, () -> pacer.giveUpTurn(server)));
        assertThat(servers).allMatch(pacer::isWaiting);

        tasks.forEach(Runnable::run);

        assertThat(servers).noneMatch(pacer::isWaiting).noneMatch(pacer::hasTurn);
    }
}
