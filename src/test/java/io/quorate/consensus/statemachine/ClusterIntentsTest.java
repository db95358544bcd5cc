package io.quorate.consensus.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.intent.ClusterIntent;
import io.quorate.model.intent.RequiredGtids;
import io.quorate.model.intent.ServerIntent;
import io.quorate.model.intent.WritesToRestore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterIntentsTest {

    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final InstanceKey PRIMARY = new InstanceKey("db1", 3306);
    private static final InstanceKey CANDIDATE = new InstanceKey("db2", 3306);
    private static final InstanceKey REPLICA = new InstanceKey("db3", 3306);
    private static final ServerIntent ENTRY =
            ServerIntent.derived("uid", RecoveryKind.PRIMARY, Optional.of(PRIMARY), ServerIntent.Threads.BOTH);
    private static final RecoveryRecord.Result ABORTED = new RecoveryRecord.Result(
            false, Optional.empty(), "", "", BinlogCoordinates.NONE, List.of(REPLICA), List.of(), List.of());

    private ReplicatedState state = ReplicatedState.EMPTY;

    @BeforeEach
    void beginFailover() {
        FailureSummary failure = new FailureSummary(
                PRIMARY,
                "DeadMaster",
                "",
                List.of(),
                PRIMARY.toString(),
                "",
                "",
                true,
                false,
                List.of(CANDIDATE, REPLICA),
                "");
        apply(new FleetChange.Discover(new TreeSet<>(List.of(PRIMARY, CANDIDATE, REPLICA))));
        apply(new RecoveryChange.RegisterRecovery(
                "uid", RecoveryKind.PRIMARY, failure, "n1", 1, 0, false, NOW, Duration.ofHours(1)));
        apply(new RecoveryChange.RecordIntent(
                "uid",
                1,
                new RecoveryRecord.RecoveryIntent(List.of(CANDIDATE, REPLICA), Optional.of(CANDIDATE)),
                Optional.of(ClusterIntent.empty(PRIMARY, "uid")
                        .with(REPLICA, ENTRY)
                        .with(CANDIDATE, ENTRY.withRole(ServerIntent.Role.CANDIDATE))
                        .withRequired(Optional.of(new RequiredGtids("0-1-5", "uid"))))));
    }

    /** Passes the change and the state through their stored forms. */
    private boolean apply(Change change) {
        Transition transition =
                StateCodec.decodeChange(StateCodec.encode(change)).applyTo(state);
        state = StateCodec.decodeState(StateCodec.encode(transition.state()));
        return transition.outcome().isDone();
    }

    private void publish() {
        apply(new RecoveryChange.PublishSuccessor("uid", new TreeMap<>(), new TreeSet<>()));
    }

    @Test
    void anAdditionToTheIntentKeepsTheFenceOfItsCandidate() {
        apply(new RecoveryChange.SetServerStatus("uid", CANDIDATE, ServerStatus.Event.FENCE, NOW, ""));

        apply(new RecoveryChange.RecordIntent(
                "uid",
                1,
                new RecoveryRecord.RecoveryIntent(List.of(CANDIDATE, REPLICA), Optional.of(CANDIDATE)),
                state.clusterIntents().ofPrimary(PRIMARY)));

        assertThat(state.recoveries().serverStatuses().isFenced(CANDIDATE)).isTrue();
    }

    @Test
    void thePublicationMovesTheIntentToTheSuccessor() {
        publish();

        assertThat(state.clusterIntents().byPrimary()).containsOnlyKeys(CANDIDATE);
        ClusterIntent intent = state.clusterIntents().ofPrimary(CANDIDATE).orElseThrow();
        assertThat(intent.server(REPLICA).orElseThrow().wantedSource()).contains(CANDIDATE);
        assertThat(intent.wantsAsReplica(CANDIDATE)).isFalse();
        assertThat(intent.required().map(RequiredGtids::gtids)).contains("0-1-5");
    }

    @Test
    void aRenameAloneAlsoPlacesTheOldPrimaryOfATakeoverBelowItsTarget() {
        apply(new IntentChange.AddServerIntent(
                PRIMARY,
                PRIMARY,
                ServerIntent.derived("uid", RecoveryKind.TAKEOVER, Optional.empty(), ServerIntent.Threads.BOTH)));

        apply(new ClusterChange.RenameCluster(PRIMARY.toString(), CANDIDATE.toString(), ""));

        assertThat(state.clusterIntents().ofPrimary(CANDIDATE).orElseThrow().wantsAsReplica(PRIMARY))
                .isTrue();
    }

    @Test
    void anEntryThatHasChangedIsNotDropped() {
        publish();

        assertThat(apply(new IntentChange.DropServerIntent(REPLICA, ENTRY, /* isRolledBack= */ true)))
                .isFalse();
        assertThat(apply(new IntentChange.AddServerIntent(PRIMARY, REPLICA, ENTRY)))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyACompleteRollbackShortensTheBlockPeriod(boolean isRolledBack) {
        apply(new RecoveryChange.ResolveRecovery("uid", ABORTED, NOW, List.of(CANDIDATE)));
        assertThat(state.clusterIntents().unfinishedServers()).containsExactly(REPLICA);

        apply(new IntentChange.DropServerIntent(REPLICA, ENTRY, isRolledBack));

        assertThat(state.recoveries().recovery("uid").orElseThrow().hasShortBlockPeriod())
                .isEqualTo(isRolledBack);
    }

    @Test
    void removingItsTagCancelsTheWorkOnACandidate() {
        apply(new MetadataChange.DeleteTag(CANDIDATE, WritesToRestore.TAG));

        assertThat(state.clusterIntents().unfinishedServers()).containsExactly(REPLICA);
    }

    @Test
    void theIntentExpiresWithItsRecovery() {
        apply(new RecoveryChange.ResolveRecovery("uid", ABORTED, NOW));
        Instant later = NOW.plus(Duration.ofDays(8));

        apply(new HousekeepingChange.RemoveExpired(later, later, later));
        apply(new HousekeepingChange.RemoveExpired(later, later, later));

        assertThat(state.intents()).isEmpty();
    }
}
