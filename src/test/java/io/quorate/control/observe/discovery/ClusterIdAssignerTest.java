package io.quorate.control.observe.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.concurrent.Mailbox;
import io.quorate.base.concurrent.Scheduler;
import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.health.findings.TestFleet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterIdAssignerTest {

    private final TestFleet fleet = new TestFleet();
    private final ManualScheduler scheduler = new ManualScheduler();

    @ParameterizedTest
    @CsvSource({"10, 2", "11, 20"})
    void aNewClusterWaitsLongerForItsIdInALargeOutage(int failedPrimaries, int expectedSeconds) {
        ClusterIdAssigner.start(
                scheduler, fleet.log, fleet.ports.readModel(), new ThreadTasks(Runnable::run, fleet::now));
        for (int number = 0; number < failedPrimaries; number++) {
            fleet.observe("p%1$d primary refused failing=1s\n+ r%1$d read-only".formatted(number));
        }
        scheduler.runTasks();
        fleet.observe("new primary writable\n+ newreplica read-only");

        int seconds = 0;
        while (seconds < 60
                && fleet.log.state().clusters().findByNameOrMember("new:3306").isEmpty()) {
            seconds += 2;
            fleet.advance(Duration.ofSeconds(2));
            scheduler.runTasks();
        }

        assertThat(seconds).isEqualTo(expectedSeconds);
    }

    private static final class ManualScheduler implements Scheduler {
        private final List<Runnable> repeatedTasks = new ArrayList<>();

        void runTasks() {
            repeatedTasks.forEach(Runnable::run);
        }

        @Override
        public void repeat(Duration interval, String failureMessage, Runnable task) {
            repeatedTasks.add(task);
        }

        @Override
        public Mailbox newMailbox(String name) {
            throw new UnsupportedOperationException("the assigner needs no mailbox");
        }

        @Override
        public void executeDeferred(Runnable task) {
            task.run();
        }
    }
}
