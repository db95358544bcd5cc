package io.quorate.consensus.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.actor.RaftNode;
import io.quorate.model.InstanceKey;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobCluster;
import io.quorate.model.jobs.JobKind;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.JobState;
import io.quorate.model.jobs.JobStep;
import io.quorate.model.jobs.JobStep.Effect;
import io.quorate.model.jobs.WorkState;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class JobRegistryTest {

    private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");
    private static final InstanceKey DB1 = new InstanceKey("db1.shop.east.example.com", 3306);
    private static final InstanceKey DB2 = new InstanceKey("db2.shop.west.example.com", 3306);
    private static final List<JobStep> STEPS = List.of(
            JobStep.of("drain", DB2, Effect.TAKES_SERVER_OUT, Map.of(), "drain " + DB2),
            JobStep.of("undrain", DB2, Effect.RETURNS_SERVER, Map.of(), "undrain " + DB2),
            JobStep.takeover(DB1, DB2));

    private ReplicatedState state = ReplicatedState.EMPTY;

    private static JobChange.CreateJob create(JobState initial, List<String> clusterIds) {
        List<JobCluster> clusters = clusterIds.stream()
                .map(id -> JobCluster.planned(id, id, DB1, STEPS, List.of()))
                .toList();
        JobRequest request = JobRequest.of(JobKind.ROLLING_RESTART, clusterIds, Map.of());
        return new JobChange.CreateJob(
                new Job(0, request, "dba", "", NOW, initial, "", NOW, clusters, Optional.empty(), Optional.empty()));
    }

    private static List<String> clusterIds(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new UUID(0, i).toString())
                .toList();
    }

    private boolean apply(Change change) {
        Transition transition = change.applyTo(state);
        state = transition.state();
        return transition.outcome().isDone();
    }

    private boolean begin(long id, String cluster, int step, int attempt) {
        return apply(new JobChange.BeginJobStep(id, cluster, step, attempt, NOW));
    }

    private boolean end(long id, String cluster, int step, int attempt, WorkState result) {
        return apply(new JobChange.RecordJobStep(id, cluster, step, attempt, result, "", new TreeMap<>(), NOW));
    }

    private Job job(long id) {
        return state.jobRegistry().find(id).orElseThrow();
    }

    @Test
    void aSnapshotWithoutJobsHasNoNewField() {
        assertThat(new String(StateCodec.encode(state), StandardCharsets.ISO_8859_1))
                .doesNotContain("jobs");
    }

    @Test
    void aLateProposalOfAnEarlierLeaderIsRefused() {
        apply(create(JobState.RUNNING, List.of("a")));
        assertThat(begin(1, "a", 0, 1)).isTrue();
        assertThat(begin(1, "a", 0, 2)).isTrue();

        assertThat(begin(1, "a", 0, 2)).isFalse();
        assertThat(end(1, "a", 0, 1, WorkState.DONE)).isFalse();
        assertThat(begin(1, "a", 1, 1)).isFalse();
        assertThat(end(1, "a", 0, 2, WorkState.DONE)).isTrue();
    }

    @Test
    void aClusterStaysWithItsJobUntilTheCleanUpAfterACancellation() {
        apply(create(JobState.RUNNING, List.of("a")));
        assertThat(apply(create(JobState.RUNNING, List.of("b", "a")))).isFalse();
        apply(create(JobState.SCHEDULED, List.of("a")));
        apply(new JobChange.ReleaseJob(2, NOW));
        begin(1, "a", 0, 1);
        end(1, "a", 0, 1, WorkState.STOPPED);
        assertThat(begin(2, "a", 0, 1)).isFalse();

        apply(new JobChange.CancelJob(1, "dba", NOW));
        assertThat(apply(new JobChange.EndJobCleanUp(1, "a", /* isAfterCancel= */ false, "", NOW)))
                .isFalse();
        assertThat(begin(2, "a", 0, 1)).isFalse();

        apply(new JobChange.EndJobCleanUp(1, "a", /* isAfterCancel= */ true, "", NOW));
        assertThat(job(1).state()).isEqualTo(JobState.CANCELLED);
        assertThat(begin(2, "a", 0, 1)).isTrue();
    }

    @Test
    void aStoppedJobStillReturnsTheServersOfOtherClustersToService() {
        apply(create(JobState.RUNNING, List.of("a", "b", "c")));
        begin(1, "a", 0, 1);
        apply(new JobChange.StopJob(1, "b", 0, "lag", NOW));
        end(1, "a", 0, 1, WorkState.DONE);

        assertThat(begin(1, "a", 1, 1)).isTrue();
        end(1, "a", 1, 1, WorkState.DONE);
        assertThat(begin(1, "a", 2, 1)).isFalse();
        assertThat(begin(1, "c", 0, 1)).isFalse();
        assertThat(job(1).state()).isEqualTo(JobState.STOPPED);
    }

    @Test
    void theOldestEndedJobsMakeRoomAndOpenJobsStay() {
        apply(create(JobState.RUNNING, List.of("a")));
        for (int id = 2; id <= JobRegistry.MAX_JOBS + 5; id++) {
            apply(create(JobState.RUNNING, List.of("b")));
            apply(new JobChange.CancelJob(id, "", NOW));
        }

        assertThat(state.jobRegistry().jobs())
                .hasSize(JobRegistry.MAX_JOBS)
                .extracting(Job::id)
                .startsWith(1L, 7L);
    }

    @Test
    void theLargestJobFitsIntoOneEntryAndOpenJobsAreLimited() {
        int clusters = JobRegistry.MAX_STEPS_PER_JOB / STEPS.size();
        Change largest = create(JobState.SCHEDULED, clusterIds(clusters));
        assertThat(StateCodec.encode(largest).length).isLessThan(RaftNode.MAX_COMMAND_BYTES);
        assertThat(apply(create(JobState.SCHEDULED, clusterIds(clusters + 1)))).isFalse();

        for (int i = 0; i < JobRegistry.MAX_STEPS / JobRegistry.MAX_STEPS_PER_JOB; i++) {
            assertThat(apply(largest)).isTrue();
        }
        assertThat(apply(largest)).isFalse();
        assertThat(StateCodec.decodeState(StateCodec.encode(state))).isEqualTo(state);
    }
}
