package io.quorate.control.act.recovery.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.RecoveryChange.RecordIntent;
import io.quorate.consensus.statemachine.RecoveryChange.RecordSteps;
import io.quorate.consensus.statemachine.RecoveryChange.RegisterDetection;
import io.quorate.consensus.statemachine.RecoveryChange.RegisterRecovery;
import io.quorate.control.act.operations.executor.ManualTasks;
import io.quorate.control.act.operations.executor.StepOutcome;
import io.quorate.control.act.operations.executor.StepReport;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Writing timeline steps to the Raft log must not delay a failover by an extra disk sync. */
class CommitOrderTest {

    private static final InstanceKey SERVER = new InstanceKey("db2", 3306);
    private static final ExecutorService EXECUTOR = Executors.newCachedThreadPool();

    private final Incident incident = new Incident(EXECUTOR, "db1 primary refused\n+ db2 io-error\n+ db3 io-error");

    @AfterAll
    static void stop() {
        EXECUTOR.shutdownNow();
    }

    @Test
    void theRecoveryIsRegisteredDirectlyAfterTheDetection() {
        incident.recover();
        assertThat(incident.log.acceptedChanges().subList(0, 4))
                .hasExactlyElementsOfTypes(
                        RegisterDetection.class, RegisterRecovery.class, RecordSteps.class, RecordIntent.class);
        assertThat(incident.timeline()).containsAll(incident.failure().evidence());
    }

    @Test
    void candidateVerdictsAreCommittedInOneChangeAfterThePromotionIntent() {
        incident.recover();
        List<Change> changesFromPromotionIntent = incident.log.acceptedChanges().stream()
                .dropWhile(change -> !(change instanceof RecordIntent intent
                        && intent.intent().successor().isPresent()))
                .toList();
        assertThat(((RecordSteps) changesFromPromotionIntent.get(1)).steps())
                .map(step -> step.message().substring(0, 3))
                .contains("db2", "db3");
    }

    @Test
    void aSuccessfulReadIsCommittedWithTheNextMessageOrAtTheEnd() {
        StepJournal journal = openJournal();
        StepReport read = reportOf(new Step.ReadPositions(SERVER), StepOutcome.succeeded());
        journal.record(read);
        journal.record("next");
        journal.record(read);
        assertThat(committedBatches()).containsExactly(List.of(read.describe(), "next"));

        assertThat(journal.flushed()).isCompleted();
        assertThat(committedBatches()).containsExactly(List.of(read.describe(), "next"), List.of(read.describe()));
    }

    @Test
    void aFailedReadAndAChangeAreCommittedAtOnce() {
        StepJournal journal = openJournal();
        StepReport failedRead = reportOf(new Step.ReadPositions(SERVER), new StepOutcome.Failed("refused", false));
        StepReport change = reportOf(new Step.StopReplication(SERVER, "", Step.Threads.IO), StepOutcome.succeeded());
        journal.record(failedRead);
        journal.record(change);
        assertThat(committedBatches()).containsExactly(List.of(failedRead.describe()), List.of(change.describe()));
    }

    @Test
    void failureEvidenceIsStoredWithoutWaitingForADetectionHook() {
        incident.withHook(HookPoint.ON_FAILURE_DETECTION, "true", Duration.ofMinutes(1))
                .recover();
        assertThat(incident.log.acceptedChanges().get(1)).isInstanceOf(RecordSteps.class);
    }

    @Test
    void evidenceIsStoredEvenIfRecoveriesAreDisabled() {
        incident.log.propose(new RecoveryChange.SetRecoveriesDisabled(true));
        assertThat(incident.recover()).isInstanceOf(RecoveryOutcome.NotAttempted.class);
        assertThat(incident.timeline()).containsAll(incident.failure().evidence());
    }

    private StepJournal openJournal() {
        StepJournal journal = new StepJournal("uid", incident.log, new ManualTasks());
        journal.open();
        return journal;
    }

    private static StepReport reportOf(Step step, StepOutcome outcome) {
        return new StepReport(step, Instant.EPOCH, Duration.ZERO, outcome);
    }

    private List<List<String>> committedBatches() {
        return incident.log.proposedChanges().stream()
                .map(change -> ((RecordSteps) change)
                        .steps().stream().map(RecordSteps.Step::message).toList())
                .toList();
    }
}
