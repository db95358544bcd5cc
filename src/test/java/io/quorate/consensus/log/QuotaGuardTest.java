package io.quorate.consensus.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.KeyValueChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.RegistrationChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.StateCodec;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.model.InstanceKey;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class QuotaGuardTest {

    private static final InstanceKey DB1 = new InstanceKey("db1", 3306);

    private ReplicatedState state = ReplicatedState.EMPTY;
    private StoreQuota quota = new StoreQuota(10_000);
    private final QuotaGuard guard = new QuotaGuard(() -> state);

    private static Change put(String key, int length) {
        return new KeyValueChange.PutKeyValues(new TreeMap<>(Map.of(key, "x".repeat(length))));
    }

    private QuotaGuard.Reservation reserve(Change change) {
        return guard.reserve(change, StateCodec.encode(change).length, quota);
    }

    private void write(Change change) {
        QuotaGuard.Reservation reservation = reserve(change);
        state = change.applyTo(state).state();
        guard.release(reservation);
    }

    private void assertRejectedAsStoreFull(Change change) {
        assertThatThrownBy(() -> reserve(change))
                .isInstanceOfSatisfying(
                        ChangeRejected.class, e -> assertThat(e.reason()).isEqualTo(ChangeRejected.Reason.STORE_FULL));
    }

    @Test
    void aStoreAboveItsQuotaRejectsKeyWritesThatGrowIt() {
        state = put("a", 50_000).applyTo(state).state();

        assertRejectedAsStoreFull(put("b", 0));
        assertRejectedAsStoreFull(put("a", 50_001));
        write(put("a", 50_000));
        write(new MetadataChange.PutTag(DB1, "role", "backup"));
        write(new KeyValueChange.WriteKeyValues(List.of(), new TreeMap<>(), new TreeSet<>(Set.of("a"))));
        write(put("b", 9_839));

        assertThat(state.keyValues().bytes()).isEqualTo(10_000);
    }

    @Test
    void pendingWritesReserveQuotaUntilReleased() {
        QuotaGuard.Reservation firstReservation = reserve(put("a", 6_000));
        assertRejectedAsStoreFull(put("b", 6_000));

        guard.release(firstReservation);
        write(put("b", 6_000));
    }

    @Test
    void tooManyPendingOverwritesAreRefusedButOperatorChangesStillSucceed() {
        state = put("a", 500_000).applyTo(state).state();
        for (int i = 0; i < 9; i++) {
            reserve(put("a", 500_000));
        }

        assertThatThrownBy(() -> reserve(put("a", 500_000))).isInstanceOf(LogUnavailable.class);
        write(new RecoveryChange.SetRecoveriesDisabled(true));
    }

    @Test
    void metadataCanBeDeletedWhenItsQuotaIsExceeded() {
        write(new FleetChange.Discover(new TreeSet<>(Set.of(DB1))));
        write(new MetadataChange.PutTag(DB1, "a", "x".repeat(3_000)));
        assertRejectedAsStoreFull(new MetadataChange.PutTag(DB1, "b", "x".repeat(3_000)));
        assertRejectedAsStoreFull(
                new RegistrationChange.PutHostAttribute("db1", "b", "x".repeat(3_000), Instant.EPOCH));

        quota = new StoreQuota(2);
        write(new FleetChange.Forget(List.of(DB1), Instant.EPOCH));
        write(new MetadataChange.DeleteTag(DB1, "a"));
        write(new RecoveryChange.SetRecoveriesDisabled(false));

        assertThat(TestTags.of(state)).isEmpty();
    }
}
