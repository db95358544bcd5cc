package io.quorate.consensus.log;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.core.log.RequestId;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.Formats;
import io.quorate.consensus.statemachine.HousekeepingChange;
import io.quorate.consensus.statemachine.JobChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecordChange.PutEntry;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.StateCodec;
import io.quorate.control.act.jobs.plan.drill.DueDrill;
import io.quorate.control.act.recovery.plan.takeover.TakeoverCommand;
import io.quorate.control.act.recovery.run.RecoveryRequest;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Downtime;
import io.quorate.model.FailureSummary;
import io.quorate.model.FailureSummary.Trigger;
import io.quorate.model.InstanceKey;
import io.quorate.model.Maintenance;
import io.quorate.model.RecordEntry.PendingRestart;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryRecord.AwaitedEvidence;
import io.quorate.model.RecoveryRecord.Result;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.findings.FindingKey;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobCluster;
import io.quorate.model.jobs.JobKind;
import io.quorate.model.jobs.JobPreview;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.JobStep;
import io.quorate.model.users.Principal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Before log format 10, marks in text stand for the typed fields. From that format on, they mean nothing. */
class TypedFieldsTest {

    private static final Instant NOW = Instant.parse("2026-01-02T03:00:00Z");
    private static final Instant LATER = NOW.plusSeconds(30);
    private static final InstanceKey DB1 = key("db1");
    private static final InstanceKey IPV6 = new InstanceKey("::1", 99);
    private static final Topology TOPOLOGY = Topologies.parse("db1 primary\n+ db2");
    private static final List<String> TYPED_FIELDS = List.of(
            "isLock", "isLostInRecovery", "trigger", "options", "blockedCommitsIndex", "sender", "scheduledFor");

    private static ReplicatedState emptyIn(int format) {
        return new HousekeepingChange.ActivateFormat(format)
                .applyTo(ReplicatedState.EMPTY)
                .state();
    }

    private static Job job(String clusterId, String requestId) {
        JobCluster work = JobCluster.planned(
                clusterId,
                "shop on (a)",
                DB1,
                List.of(JobStep.takeover(DB1, key("db2"))),
                List.of(new FindingKey("a", Optional.empty()), new FindingKey("b", Optional.of(IPV6))));
        return new JobPreview(
                        JobRequest.of(JobKind.DRILL, List.of(clusterId), Map.of()),
                        "",
                        List.of(),
                        List.of(new JobPreview.Entry(work, List.of(), List.of())),
                        /* erases= */ false)
                .toJob("", requestId, NOW);
    }

    private static Change registration(String uid, FailureSummary failure) {
        return new RecoveryChange.RegisterRecovery(
                uid, RecoveryKind.PRIMARY, failure, "n1", 1, 0, true, NOW, Duration.ZERO);
    }

    private static Result promotion(String... errors) {
        return new Result(
                true, Optional.of(key("db2")), "", "", BinlogCoordinates.NONE, List.of(), List.of(), List.of(errors));
    }

    /** Built by the code that writes the text, so that a new wording fails the test. */
    private static List<Change> quoratesOwnChanges() {
        DueDrill due = new DueDrill("c1", NOW);
        Job drill = job("c1", due.requestId()).withOrigin(Optional.empty(), Optional.of(due.at()));
        JobCluster work = drill.clusters().getFirst();
        FailureSummary forced = new TakeoverCommand.Forced(
                        TOPOLOGY, "shop", "", Optional.empty(), "force-master-failover", false, Optional.empty())
                .summary(DB1, TOPOLOGY, "", List.of());
        return List.of(
                new MetadataChange.LockServers(
                        new TreeSet<>(List.of(DB1)), "n1", "move" + Maintenance.LOCK_MARK, NOW, LATER),
                new MetadataChange.BeginDowntime(Downtime.lostInRecovery(DB1, "n1", NOW, LATER)),
                new MetadataChange.BeginDowntime(
                        Downtime.ofJob(IPV6, drill.refOn(work), drill.labelOn(work), NOW, LATER)),
                new PutEntry(
                        DB1, Optional.empty(), new PendingRestart(drill.labelOn(work), Optional.of(drill.refOn(work)))),
                new JobChange.CreateJob(drill),
                new JobChange.CreateJob(
                        job("c2", "r 1").withOrigin(Optional.of(new Principal.Name("a b").toText()), Optional.empty())),
                registration(
                        "u1",
                        RecoveryRequest.forced("u1", forced, RecoveryKind.PRIMARY, TOPOLOGY, Optional.of(IPV6), true)
                                .failure()),
                new RecoveryChange.ResolveRecovery(
                        "u1",
                        promotion("another error")
                                .withBlockedCommits(
                                        key("db2") + Result.CANNOT_COMMIT + "a lock", AwaitedEvidence.FIRST_COMMIT),
                        NOW),
                new RecoveryChange.ConfirmCommits("u1", LATER));
    }

    @ParameterizedTest
    @ValueSource(ints = {Formats.V7, Formats.V9, Formats.V10})
    void everyFormatKeepsQuoratesOwnValuesAndOnlyFormat10StoresTheFields(int format) {
        StateSerializer serializer = new StateSerializer();
        ChangeBatch batch = new ChangeBatch(new JournalState(emptyIn(format), JournalState.EMPTY.sessions()), 0);
        StringBuilder raftLog = new StringBuilder();
        for (Change change : quoratesOwnChanges()) {
            ValidatedChange validated = ValidatedChange.of(change, batch.state().state());
            assertThat(validated.change()).isEqualTo(change);
            raftLog.append(textOf(validated.encoded().unsafeArray()));
            batch.add(
                    change,
                    Optional.of(new RequestId("r" + batch.events().size())).filter(_ -> change instanceof JobChange));
        }
        JournalState replayed = new JournalState(emptyIn(format), JournalState.EMPTY.sessions());
        StringBuilder journal = new StringBuilder();
        for (Object event : batch.events()) {
            byte[] row = serializer.toBinary(event);
            journal.append(textOf(row));
            replayed = replayed.applyEvent(serializer.fromBinary(row, serializer.manifest(event)));
        }
        ReplicatedState state = batch.state().state();
        byte[] snapshot = StateCodec.encode(state);

        assertThat(batch.events()).hasSameSizeAs(quoratesOwnChanges());
        assertThat(replayed.state()).isEqualTo(state);
        assertThat(StateCodec.decodeState(snapshot)).isEqualTo(state);
        assertThat(state.metadata().maintenances().values()).singleElement().matches(Maintenance::isLock);
        String stored = raftLog + textOf(snapshot) + journal;
        assertThat(TYPED_FIELDS)
                .filteredOn(stored::contains)
                .isEqualTo(format == Formats.V10 ? TYPED_FIELDS : List.of());
    }

    @Test
    void fromFormat10OnTextImpersonatesNothing() {
        FailureSummary failure = new FailureSummary(
                DB1,
                "DeadMaster",
                "",
                List.of("requested by an operator"),
                "db1:3306",
                "",
                "",
                true,
                false,
                List.of(),
                "force-");
        ReplicatedState state = emptyIn(Formats.V10);
        for (Change change : List.of(
                new MetadataChange.BeginMaintenance(DB1, "dba", "x" + Maintenance.LOCK_MARK, NOW, Optional.of(LATER)),
                new MetadataChange.BeginDowntime(new Downtime(DB1, "dba", Downtime.LOST_IN_RECOVERY, NOW, LATER)),
                new MetadataChange.BeginDowntime(
                        new Downtime(IPV6, Downtime.JOB_OWNER, "job 1 (drill) on shop", NOW, LATER)),
                new JobChange.CreateJob(job("c1", new DueDrill("c1", NOW).requestId())),
                new JobChange.CreateJob(job("c2", " name:admin r1")),
                registration("u1", failure),
                new RecoveryChange.ResolveRecovery("u1", promotion(key("db2") + Result.CANNOT_COMMIT), NOW))) {
            state = ValidatedChange.of(change, state).change().applyTo(state).state();
        }

        state = StateCodec.decodeState(StateCodec.encode(state));

        assertThat(state.metadata().maintenances().values()).hasSize(1).noneMatch(Maintenance::isLock);
        assertThat(state.metadata().downtimes().values()).hasSize(2).noneMatch(Downtime::isSetByQuorate);
        assertThat(state.jobRegistry().jobs())
                .hasSize(2)
                .allMatch(job -> job.sender().isEmpty() && job.scheduledFor().isEmpty());
        RecoveryRecord recovery = state.recoveries().recovery("u1").orElseThrow();
        assertThat(recovery.failure().trigger()).isEqualTo(Trigger.DIAGNOSIS);
        assertThat(recovery.failure().options()).isEmpty();
        assertThat(recovery.result().orElseThrow().blockedCommitsError()).isEmpty();
    }

    private static String textOf(byte[] encoded) {
        return new String(encoded, StandardCharsets.ISO_8859_1);
    }
}
