package io.quorate.http.v2.live;

import static io.quorate.control.observe.readmodel.SampleServers.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.http.SampleJobs;
import io.quorate.http.TestNode;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class JobsWatcherTest {

    @Test
    void reportsEachNewOrChangedJobOnce() {
        Job first = SampleJobs.takeover("c1", "shop", key("db1")).withId(1);
        Job second = first.withId(2);
        List<String> events = new ArrayList<>();
        JobsWatcher watcher = new JobsWatcher(List.of(first), job -> events.add(job.id() + " " + job.state()));

        watcher.compareWith(List.of(first, second));
        watcher.compareWith(List.of(first, second));
        watcher.compareWith(List.of(first.withState(JobState.PAUSED, "", TestNode.NOW), second));

        assertThat(events).containsExactly("2 RUNNING", "1 PAUSED");
    }
}
