package io.quorate.base.concurrent;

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
        Deque<Runnable> sharedQueue = new ArrayDeque<>();
        List<Integer> completedTasks = new ArrayList<>();
        YieldingExecutor executor = new YieldingExecutor(sharedQueue::add);
        IntStream.range(0, 100).forEach(i -> executor.execute(() -> completedTasks.add(i)));
        sharedQueue.add(() -> completedTasks.add(-1));
        while (!sharedQueue.isEmpty()) {
            sharedQueue.remove().run();
        }
        assertThat(completedTasks.remove(/* index */ 8)).isEqualTo(-1);
        assertThat(completedTasks).hasSize(100).isSorted();
    }
}
