package io.quorate.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class YieldingExecutorTest {
    @Test
    void yieldsToOtherWorkAndRunsItsOwnTasksInOrder() {
        Deque<Runnable> shared = new ArrayDeque<>();
        List<Integer> done = new ArrayList<>();
        YieldingExecutor executor = new YieldingExecutor(shared::add);
        IntStream.range(0, 100).forEach(i -> executor.execute(() -> done.add(i)));
        shared.add(() -> done.add(-1));
        while (!shared.isEmpty()) {
            shared.remove().run();
        }
        assertThat(done.remove(8)).isEqualTo(-1);
        assertThat(done).hasSize(100).isSorted();
    }
}
