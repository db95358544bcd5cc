package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.adapters.mysql.jdbc.RecordingWriter;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Tasks;
import io.quorate.control.act.gate.WriteGate;
import io.quorate.control.act.operations.plan.BinlogStep;
import io.quorate.control.act.operations.plan.ChannelStep;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.Position;
import io.quorate.control.act.operations.plan.RewindStep;
import io.quorate.control.act.operations.plan.SettingStep;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Verdict;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.health.ReleasedCommits;
import io.quorate.model.rewind.Irreversible;
import io.quorate.model.rewind.Reversal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * Gets the statements of a step by running its {@link StepCalls} on a {@link RecordingWriter}. Every gate allows the step, and
 * nothing is sent, stored or waited for. Serves one step.
 */
final class DryRun implements ServerGateways, Eraser, RewindCalls.Journal, StepStateStore {

    private final Instance server;
    private final UnaryOperator<InstanceKey> sourceNames;
    private final RecordingWriter recorder;

    /** @param sourceNames maps a source to the name that its replicas connect to */
    DryRun(Instance server, UnaryOperator<InstanceKey> sourceNames) {
        this.server = server;
        this.sourceNames = sourceNames;
        this.recorder = new RecordingWriter(server.key(), server, sourceNames);
    }

    /** The statements for the step's own server. They contain no secret. A step that only waits has none. */
    List<String> statementsOf(Step step) {
        switch (step) {
            case Step.ReadPositions _, Step.ReadLogEnd _ -> recorder.recordQueries();
            case BinlogStep.PurgeBinaryLogs purge -> recorder.assumeOldestBinaryLog(purge.file());
            case BinlogStep.SetPurged _ -> recorder.assumeNoGtids();
            case RewindStep.RestoreGtids restore -> recorder.assumeResetFor(restore.target());
            case ChannelStep.StartUntilGtids start -> recorder.assumeExecuted(start.executed());
            case ChannelStep.ReplaceChannels replace -> recorder.assumeChannels(replace.names());
            case SettingStep.Restart restart -> recorder.assumeStartTime(restart.startTime());
            default -> {
                if (!step.changesServer()) {
                    return List.of();
                }
            }
        }
        Tasks tasks = new NoWaiting();
        StepResults results = new StepResults() {
            @Override
            Optional<BinlogCoordinates> resolve(Position position) {
                return super.resolve(position).or(() -> Optional.of(recorder.unknownCoordinates(position.describe())));
            }
        };
        try (ServerWriters writers = new ServerWriters(this, tasks, WriteClaim.withoutLeader("dry run"))) {
            ServerStepsRun.Context context = new ServerStepsRun.Context(
                    writers,
                    tasks,
                    Timeouts.DEFAULT,
                    StepGuard.ALLOW_ALL,
                    _ -> {},
                    results,
                    this,
                    this,
                    WriteGate.onOperatorsOrder(),
                    Plan.EMPTY);
            new StepCalls(recorder, writers.readers(), context, () -> {}).run(step);
        } catch (ServerException | StepFailure _) {
            // A step that checks its effect finds none, because its statements were not sent.
        }
        return recorder.statements();
    }

    @Override
    public ServerWriter forChanges(InstanceKey key, WriteClaim claim) {
        return to(key);
    }

    @Override
    public ServerGateway forProbing(InstanceKey key) {
        return to(key);
    }

    @Override
    public ServerGateway forOperations(InstanceKey key) {
        return to(key);
    }

    @Override
    public ServerGateway withTimeout(InstanceKey key, Duration timeout) {
        return to(key);
    }

    private ServerWriter to(InstanceKey key) {
        return key.equals(server.key()) ? recorder : new RecordingWriter(key, server, sourceNames);
    }

    @Override
    public ReleasedCommits releasedCommits() {
        return new ReleasedCommits();
    }

    @Override
    public Checked<Instance> admit() {
        return Checked.of(server);
    }

    @Override
    public RewindCalls.Journal rewind() {
        return this;
    }

    @Override
    public Reversal reversal() {
        return recorder.unknownReversal();
    }

    @Override
    public String explain(Irreversible obstacle) {
        return obstacle.toString();
    }

    @Override
    public void onRowsMayHaveChanged() {}

    @Override
    public void recordUndo() {}

    @Override
    public void storeGtidsToRestore(InstanceKey key, GtidSet retainedGtids) {}

    @Override
    public WriteGate.Journal superReadOnlyJournal() {
        return _ -> Verdict.allowed();
    }

    @Override
    public boolean storeNetTimeout(InstanceKey replica, long seconds) {
        return true;
    }

    /** Runs nothing in the background. Any sleep outlasts every time limit. */
    private static final class NoWaiting implements Tasks {
        private long nanoTime;

        @Override
        public long nanoTime() {
            return nanoTime;
        }

        @Override
        public Instant instant() {
            return Instant.EPOCH;
        }

        @Override
        public RandomGenerator random() {
            return () -> 0;
        }

        @Override
        public void sleep(Duration duration) {
            nanoTime += Duration.ofDays(365).toNanos();
        }

        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public void schedule(Duration delay, Runnable task) {}

        @Override
        public boolean waitFor(CompletionStage<?> stage, Duration limit) {
            return stage.toCompletableFuture().isDone();
        }
    }
}
