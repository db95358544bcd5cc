package io.quorate.consensus.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.recovery.run.Progress;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerRecord;
import io.quorate.model.intent.ServerIntent;
import io.quorate.model.intent.WritesIntent;
import io.quorate.model.intent.WritesToRestore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecordMigrationTest {

    private static final InstanceKey DB1 = new InstanceKey("db1", 3306);
    private static final InstanceKey DB2 = new InstanceKey("db2", 3306);
    private static final Instant START = Instant.parse("2026-01-02T03:04:05Z");

    private ReplicatedState state = ReplicatedState.EMPTY;

    private void apply(Change change) {
        Transition result = change.applyTo(state);
        assertThat(result.outcome().isDone()).as("%s", change).isTrue();
        state = result.state();
    }

    private void begin(String uid, RecoveryKind kind, InstanceKey primary, InstanceKey candidate, String evidence) {
        FailureSummary failure = new FailureSummary(
                primary,
                "DeadMaster",
                "",
                List.of(evidence),
                primary.toString(),
                "orders",
                "",
                true,
                false,
                List.of(candidate),
                "");
        apply(new RecoveryChange.RegisterRecovery(uid, kind, failure, "n1", 1, 0, true, START, Duration.ZERO));
        apply(new RecoveryChange.RecordIntent(
                uid, 1, new RecoveryRecord.RecoveryIntent(List.of(candidate), Optional.of(candidate))));
    }

    private void takeOver(String uid, InstanceKey primary, InstanceKey target) {
        begin(uid, RecoveryKind.TAKEOVER, primary, target, "writable");
        apply(new RecoveryChange.ResolveRecovery(
                uid, new Progress().successResult(target, "", "", BinlogCoordinates.NONE), START));
    }

    private void migrate() {
        apply(new HousekeepingChange.ActivateFormat(Formats.V9));
    }

    private void leaveResetCandidate(int format) {
        apply(new HousekeepingChange.ActivateFormat(format));
        begin("a", RecoveryKind.PRIMARY, DB1, DB2, "refused");
        apply(new RecoveryChange.ResolveRecovery("a", RecoveryRecord.Result.failed(List.of("failed")), START));
        apply(new MetadataChange.PutTag(DB1, WritesToRestore.TAG, "1 " + START));
        apply(new MetadataChange.PutTag(DB2, WritesToRestore.TAG, "1 " + START));
    }

    /** A store of format 6 passes through format 7 while a Raft member is stopped. */
    @ParameterizedTest
    @ValueSource(ints = {Formats.V6, Formats.V7})
    void aResetCandidateGetsAnEntryThatItsTagShowsAndCancels(int format) {
        leaveResetCandidate(format);
        Map<String, String> tags = state.tagsOf(DB2);

        migrate();

        assertThat(state.clusterIntents().entryOf(DB2).flatMap(ServerIntent::wantedSource))
                .contains(DB1);
        assertThat(state.recordOf(DB2)).isEqualTo(ServerRecord.EMPTY);
        assertThat(state.tagsOf(DB2)).isEqualTo(tags);
        assertThat(state.writesOf(DB1).map(WritesIntent::possibleWriters)).contains(List.of(DB2));

        ReplicatedState before = state;
        apply(new MetadataChange.DeleteTag(DB2, WritesToRestore.TAG));

        assertThat(state.clusterIntents().entryOf(DB2)).isEmpty();
        assertThat(state.tagsOf(DB2)).isEmpty();
        assertThat(state.annotationsChangedSince(before)).containsExactly(DB2);
    }

    @Test
    void aTargetOfFormat6IsDisconnectedUnlessItHasBeenReplacedSince() {
        apply(new HousekeepingChange.ActivateFormat(Formats.V6));
        takeOver("a", DB1, DB2);
        takeOver("b", DB2, DB1);
        apply(new MetadataChange.PutTag(DB1, "replaced-source", DB2.toString()));
        apply(new MetadataChange.PutTag(DB2, "replaced-source", DB1.toString()));

        migrate();

        assertThat(state.clusterIntents().entryOf(DB1).flatMap(ServerIntent::previousSource))
                .contains(DB2);
        assertThat(state.tagsOf(DB1)).isEqualTo(Map.of("replaced-source", DB2.toString()));
        assertThat(state.clusterIntents().entryOf(DB2).flatMap(ServerIntent::previousSource))
                .isEmpty();
        assertThat(state.tagsOf(DB2)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRunningTakeoverRestoresWritesOnlyIfItsPrimaryWasWritable(boolean wasWritable) {
        apply(new HousekeepingChange.ActivateFormat(Formats.V7));
        begin(
                "a",
                RecoveryKind.TAKEOVER,
                DB1,
                DB2,
                "the primary was " + (wasWritable ? "writable" : "read-only") + " before the takeover");

        migrate();

        assertThat(state.recordOf(DB1).has(WritesToRestore.class)).isEqualTo(wasWritable);
    }
}
