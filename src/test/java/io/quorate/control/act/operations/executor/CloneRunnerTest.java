package io.quorate.control.act.operations.executor;

import static io.quorate.control.act.operations.executor.StepFailures.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.Cloning;
import io.quorate.adapters.mysql.Cloning.CloneStatus.State;
import io.quorate.adapters.mysql.SuperReadOnlyPermit;
import io.quorate.adapters.mysql.TestClaims;
import io.quorate.adapters.mysql.TestPermits;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.run.FakeServers;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ProbeFailure;
import io.quorate.model.Topologies;
import io.quorate.model.Verdict;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The server's clone status decides the result, regardless of how the {@code CLONE} statement ended. */
class CloneRunnerTest {

    private static final InstanceKey DONOR = Topologies.key("db3");
    private static final Optional<Cloning.CloneStatus> PREVIOUS_CLONE_STATUS = status("monday", State.DONE, "");

    private final FakeServers servers = FakeServers.of(Topologies.parse("db1 gtid=1-900"));
    private final Deque<Optional<Cloning.CloneStatus>> scriptedStatuses = new ArrayDeque<>();
    private final ScriptedCloning cloning = new ScriptedCloning();
    private Checked<Instance> admission = Checked.of(Topologies.parse("db1 gtid=1-900")
            .primary()
            .flatMap(Member::instance)
            .orElseThrow());

    private static Optional<Cloning.CloneStatus> status(String beginTime, State state, String error) {
        return Optional.of(new Cloning.CloneStatus(beginTime, state, error));
    }

    private Optional<String> runClone(Duration restartTimeout) throws ServerException {
        servers.server("db1").setClonePlugin(cloning);
        return failureOf(() -> new CloneRunner(
                        servers.forChanges(Topologies.key("db1"), TestClaims.CLAIM),
                        servers.forChanges(Topologies.key("db1"), TestClaims.CLAIM),
                        new ManualTasks(),
                        restartTimeout,
                        Verdict::allowed)
                .cloneFrom(DONOR, Duration.ofMinutes(1), () -> admission, TestPermits.CLEAR));
    }

    @Test
    void startsNoCloneThatTheGateRefuses() throws ServerException {
        admission = Checked.refused(RefusalCode.WRONG_STATE, "refused");
        cloning.cloneFailure = Optional.of(serverError(1227));
        scriptedStatuses.add(PREVIOUS_CLONE_STATUS);

        assertThat(runClone(Duration.ofMinutes(1))).contains("refused");
        assertThat(servers.server("db1").isWritable()).isTrue();
    }

    @Test
    void setsTheServerReadOnlyAfterTheClone() throws ServerException {
        scriptedStatuses.addAll(List.of(
                PREVIOUS_CLONE_STATUS,
                status("today", State.RUNNING, ""),
                Optional.empty(),
                status("today", State.DONE, "")));
        cloning.failingStatusCallIndex = 2;
        assertThat(runClone(Duration.ofMinutes(1))).isEmpty();
        assertThat(servers.server("db1").isWritable()).isFalse();
        assertThat(scriptedStatuses).isEmpty();
    }

    @Test
    void keepsWaitingAfterALostConnection() throws ServerException {
        cloning.cloneFailure = Optional.of(serverError(0));
        scriptedStatuses.addAll(
                List.of(Optional.empty(), status("today", State.RUNNING, ""), status("today", State.DONE, "")));
        assertThat(runClone(Duration.ofMinutes(1))).isEmpty();
    }

    @Test
    void reportsTheErrorOfARejectedClone() throws ServerException {
        cloning.cloneFailure = Optional.of(serverError(1227));
        scriptedStatuses.addAll(List.of(PREVIOUS_CLONE_STATUS, PREVIOUS_CLONE_STATUS));
        assertThat(runClone(Duration.ofMinutes(1)))
                .contains("error 1227; GRANT that privilege to the topology account on that server");
    }

    @Test
    void anInterruptedCloneWarnsOfLostData() throws ServerException {
        scriptedStatuses.addAll(List.of(Optional.empty(), status("today", State.FAILED, "disk full")));
        assertThat(runClone(Duration.ofMinutes(1)))
                .contains("the clone was interrupted: disk full; the server's data may be lost: repeat the clone");
        assertThat(servers.server("db1").isWritable()).isFalse();
    }

    @Test
    void asksForAManualStartIfTheServerDoesNotRestart() throws ServerException {
        scriptedStatuses.addAll(List.of(Optional.empty(), Optional.empty()));
        cloning.failingStatusCallIndex = 1;
        assertThat(runClone(Duration.ZERO)).get().asString().contains("it has not restarted", "error 3707", "Start it");
    }

    private static ServerException serverError(int errorNumber) {
        ProbeFailure probeFailure = new ProbeFailure(ProbeFailure.Kind.SERVER_ERROR, "error " + errorNumber, false);
        return new ServerException(probeFailure, errorNumber, new IllegalStateException("scripted"));
    }

    /** Returns the prepared statuses in order. */
    private final class ScriptedCloning implements Cloning.Writer {

        private Optional<ServerException> cloneFailure = Optional.empty();
        private int failingStatusCallIndex = -1;
        private int statusCallCount;

        @Override
        public void prepareDonor(SuperReadOnlyPermit permit) {
            throw new UnsupportedOperationException("this fake is a clone recipient, not a donor");
        }

        @Override
        public Optional<List<String>> tablesNotCloned() {
            throw new UnsupportedOperationException("this fake is a clone recipient, not a donor");
        }

        @Override
        public Optional<List<String>> userDatabases() {
            throw new UnsupportedOperationException("the databases are checked before the plan runs");
        }

        @Override
        public void limitBandwidth(int mebibytesPerSecond) {
            throw new UnsupportedOperationException("the bandwidth is set before the plan runs");
        }

        @Override
        public int percentCopied() {
            throw new UnsupportedOperationException("the progress is read on another connection");
        }

        @Override
        public void prepareRecipient(SuperReadOnlyPermit permit) {}

        @Override
        public boolean cloneFrom(InstanceKey donor, String serverUuid, GtidSet executed, SuperReadOnlyPermit permit)
                throws ServerException {
            assertThat(donor).isEqualTo(DONOR);
            if (cloneFailure.isPresent()) {
                throw cloneFailure.get();
            }
            return false;
        }

        @Override
        public Optional<CloneStatus> status() throws ServerException {
            Optional<CloneStatus> nextStatus = scriptedStatuses.remove();
            if (statusCallCount++ == failingStatusCallIndex) {
                throw serverError(0);
            }
            return nextStatus;
        }
    }
}
