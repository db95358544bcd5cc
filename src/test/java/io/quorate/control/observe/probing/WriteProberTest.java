package io.quorate.control.observe.probing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.WriteProbeConnection;
import io.quorate.model.InstanceKey;
import io.quorate.model.WriteCheckResult;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tasks wait in a queue so that the test decides when a write finishes. */
class WriteProberTest {

    private static final InstanceKey DB1 = new InstanceKey("db1", 3306);
    private static final InstanceKey DB2 = new InstanceKey("db2", 3306);
    private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");

    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final List<WriteCheckResult> results = new ArrayList<>();
    private final List<String> calls = new ArrayList<>();
    private final WriteProber prober = new WriteProber(ScriptedConnection::new, results::add, tasks::add, () -> NOW);

    private final class ScriptedConnection implements WriteProbeConnection {
        private final InstanceKey key;

        ScriptedConnection(InstanceKey key) {
            this.key = key;
        }

        @Override
        public WriteCheckResult attempt(Instant startedAt, boolean isSuspected) {
            calls.add("write " + key.host());
            return WriteCheckResult.written(key, startedAt);
        }

        @Override
        public void close() {
            calls.add("close " + key.host());
        }
    }

    private void runQueuedTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    @Test
    void aPendingWriteIsNotDuplicatedAndBlocksNoOtherServer() {
        prober.probeAll(Set.of(DB1), key -> false);
        prober.probeAll(Set.of(DB1, DB2), key -> false);
        assertThat(tasks).hasSize(2);
        runQueuedTasks();
        assertThat(calls).containsExactly("write db1", "write db2");
        prober.probeAll(Set.of(DB1), key -> false);
        runQueuedTasks();
        assertThat(calls).containsExactly("write db1", "write db2", "close db2", "write db1");
    }

    @Test
    void removingAServerClearsItsResultAndClosesItsConnection() {
        prober.probeAll(Set.of(DB1), key -> false);
        prober.probeAll(Set.of(), key -> false);
        runQueuedTasks();
        assertThat(results).containsExactly(WriteCheckResult.notTried(DB1, NOW, ""));
        assertThat(calls).contains("close db1");
    }
}
