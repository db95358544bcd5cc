package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.HttpSecurityKeys;
import io.quorate.config.keys.UserKeys;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.JobChange;
import io.quorate.consensus.statemachine.UserChange;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.control.act.operations.run.RequestRegistry;
import io.quorate.control.observe.readmodel.ClusterViews;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobKind;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.JobState;
import io.quorate.model.users.ApiToken;
import io.quorate.model.users.Grant;
import io.quorate.model.users.Identity;
import io.quorate.model.users.NamedUser;
import io.quorate.model.users.Permissions;
import io.quorate.model.users.Role;
import io.quorate.service.Requester;
import io.quorate.service.port.FindingQueries;
import io.quorate.service.port.JobCommands;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A job needs its sender's role when it runs, and not only when it is stored. */
class JobRightsTest {

    private static final String TOKEN_ID = "0123456789abcdef";

    private record TokenRequest(ApiToken token, String user, Permissions permissions, String id, boolean isDryRun)
            implements Requester {
        @Override
        public Sender caller() {
            return () -> Optional.of(new Identity(user, permissions, Optional.of(token.owner()), Optional.of(token)));
        }

        @Override
        public RequestRegistry.Request idempotentRequest(String description) {
            return RequestRegistry.Request.of(id, description, "");
        }
    }

    private static void addClusterAndUsers(Simulation sim) {
        sim.configure(HttpSecurityKeys.AUTHENTICATION_METHOD, "users");
        sim.configure(UserKeys.USERS, Map.of("dba", "hash"));
        sim.configure(UserKeys.USER_ROLES, Map.of("dba", "operator"));
        sim.addCluster("db1", "db2", "db3");
    }

    private static JobRequest scheduledTakeover(Simulation sim) {
        addClusterAndUsers(sim);
        sim.start();
        SimJobs jobs = new SimJobs(sim);
        return jobs.after(Duration.ofMinutes(1), jobs.request(JobKind.TAKEOVER, Map.of(), "db1"));
    }

    private static long startWithToken(Simulation sim, JobRequest request) {
        Instant now = sim.clock().instant();
        ApiToken token = new ApiToken(
                TOKEN_ID,
                "ci",
                NamedUser.local("dba"),
                Grant.onAllClusters(Role.OPERATOR),
                now,
                now.plusSeconds(3600),
                "");
        sim.commit(new UserChange.CreateApiToken(token));
        Requester requester = new TokenRequest(token, "dba", Permissions.ADMIN, "r1", false);
        return new SimJobs(sim)
                .call(jobs -> jobs.start(requester, request, Optional.empty()))
                .id();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aScheduledTakeoverRunsOnlyWhileItsTokenIsValid(boolean isRevoked) {
        Simulation.run(sim -> {
            SimJobs jobs = new SimJobs(sim);
            long id = startWithToken(sim, scheduledTakeover(sim));
            if (isRevoked) {
                sim.commit(new UserChange.RevokeApiToken(TOKEN_ID));
            }
            sim.sleep(Duration.ofSeconds(10));
            assertThat(jobs.findings("db1").stream()
                            .anyMatch(finding -> finding.code().equals("job_blocked")))
                    .isEqualTo(isRevoked);
            sim.faults().crashLeader(Duration.ofSeconds(5));

            Job job = jobs.awaitRest(id);

            assertThat(job.state()).isEqualTo(isRevoked ? JobState.STOPPED : JobState.SUCCEEDED);
            assertThat(job.message().contains(TOKEN_ID)).isEqualTo(isRevoked);
            assertThat(jobs.takeovers()).hasSize(isRevoked ? 0 : 1);
        });
    }

    @Test
    void theForecastObjectsIfTheClustersPrimaryIsUnknown() {
        Simulation.run(sim -> {
            Job job = new SimJobs(sim).get(startWithToken(sim, scheduledTakeover(sim)));
            JobCommands commands = sim.awaitLeader().controlPlane().jobs();

            assertThat(commands.forecast(job, sim.cluster("db1"))).isEmpty();
            assertThat(commands.forecast(job, ClusterViews.withoutServers(sim.cluster("db1"))))
                    .isPresent();
        });
    }

    @Test
    void noStepBeginsIfTheClusterIsUnknownAtTheLastCheckOfTheRights() {
        Simulation.run(sim -> {
            SimJobs jobs = new SimJobs(sim);
            long id = startWithToken(sim, scheduledTakeover(sim));
            SimNode leader = sim.awaitLeader();
            // The findings are read after the job has looked up its cluster, and before it checks the rights again.
            leader.controlPlane().startJobs(() -> {
                leader.tasks()
                        .await(leader.log()
                                .propose(new ClusterChange.RemoveCluster(
                                        sim.cluster("db1").name())));
                return FindingQueries.NONE.report();
            });

            Job job = jobs.awaitRest(id);

            assertThat(job.state()).isEqualTo(JobState.STOPPED);
            assertThat(job.hasBegun()).isFalse();
        });
    }

    @Test
    void resumingDoesNotLiftTheCheck() {
        Simulation.run(sim -> {
            SimJobs jobs = new SimJobs(sim);
            long id = startWithToken(sim, scheduledTakeover(sim));
            sim.commit(new UserChange.RevokeApiToken(TOKEN_ID));
            assertThat(jobs.awaitRest(id).state()).isEqualTo(JobState.STOPPED);

            jobs.resume(id, /* acceptsWarnings= */ true);

            assertThat(jobs.awaitRest(id).state()).isEqualTo(JobState.STOPPED);
            assertThat(jobs.takeovers()).isEmpty();
        });
    }

    @ParameterizedTest
    @CsvSource({"dba, SUCCEEDED", "removed, STOPPED", "'', SUCCEEDED"})
    void aJobWithoutASenderNeedsTheRoleOfItsOwner(String owner, JobState expected) {
        Simulation.run(sim -> {
            SimJobs jobs = new SimJobs(sim);
            JobRequest request = scheduledTakeover(sim);
            sim.commit(new JobChange.CreateJob(
                    jobs.preview(request).toJob(owner, "r1#0123", sim.clock().instant())));

            assertThat(jobs.awaitRest(1).state()).isEqualTo(expected);
        });
    }

    @Test
    void concurrentRequestsDoNotExceedTheQuota() {
        Simulation.run(sim -> {
            JobRequest request = scheduledTakeover(sim);
            Permissions limited = new Permissions(List.of(new Grant(
                    Role.OPERATOR, Optional.of(List.of(sim.cluster("db1").alias())))));
            List<CompletableFuture<Job>> answers = IntStream.range(0, 30)
                    .mapToObj(i -> sim.awaitLeader()
                            .services()
                            .jobs()
                            .start(new SimJobs.Operator("dba", limited, "r" + i, false), request, Optional.empty())
                            .toCompletableFuture())
                    .toList();
            sim.await("all answers", () -> answers.stream().allMatch(CompletableFuture::isDone));

            assertThat(answers)
                    .filteredOn(CompletableFuture::isCompletedExceptionally)
                    .hasSize(10);
            assertThat(sim.state().jobRegistry().open()).hasSize(20);
        });
    }

    @Test
    void aRollingRestartFirstReturnsTheServerThatIsOutOfService() {
        Simulation.run(sim -> {
            SimJobs jobs = new SimJobs(sim);
            addClusterAndUsers(sim);
            long id = startWithToken(sim, RollingRestartTest.start(sim, Map.of()));
            sim.await(
                    "a server is out of service",
                    () -> !jobs.get(id).clusters().get(0).serversOutOfService().isEmpty());
            sim.commit(new UserChange.RevokeApiToken(TOKEN_ID));

            Job job = jobs.awaitRest(id);

            assertThat(job.state()).isEqualTo(JobState.STOPPED);
            assertThat(job.doneStepCount()).isEqualTo(2);
            assertThat(job.clusters().get(0).serversOutOfService()).isEmpty();
            assertThat(sim.state().metadata().downtimes()).isEmpty();
            assertThat(TestTags.of(sim.state())).isEmpty();
        });
    }
}
