package io.quorate.consensus.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.RecoveryChange.PublishSuccessor;
import io.quorate.consensus.statemachine.RecoveryChange.RegisterRecovery;
import io.quorate.consensus.statemachine.RecoveryChange.ResolveRecovery;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Only a running recovery may publish a successor. */
class PublishSuccessorTest {

    private static final Instant NOW = Instant.parse("2026-03-01T10:15:30Z");
    private static final String KEY = "mysql/master/orders";

    private ReplicatedState state = apply(ReplicatedState.EMPTY, register("u1", 7));

    @Test
    void aRunningRecoveryWritesAndDeletesKeysAtomically() {
        state = apply(
                state,
                new KeyValueChange.PutKeyValues(new TreeMap<>(Map.of(KEY, "db1:3306", KEY + "/ipv4", "10.0.0.1"))));

        state = apply(state, publish("u1", "db2:3306"));

        assertThat(state.keyValues().pairs()).isEqualTo(Map.of(KEY, "db2:3306"));
    }

    @Test
    void aRecoveryThatEndedPublishesNothing() {
        state = apply(state, resolve("u1"));

        Transition latePublication = publish("u1", "db2:3306").applyTo(state);

        assertThat(latePublication.state()).isEqualTo(state);
        assertThat(reason(latePublication)).contains("recovery u1 is not running");
    }

    @Test
    void aLatePublicationDoesNotOverwriteANewerRecovery() {
        state = apply(state, resolve("u1"));
        state = apply(state, register("u2", 8));
        state = apply(state, publish("u2", "db3:3306"));

        Transition latePublication = publish("u1", "db2:3306").applyTo(state);

        assertThat(latePublication.state().keyValues().get(KEY)).contains("db3:3306");
    }

    private static String reason(Transition transition) {
        return transition.outcome().fold(id -> "done", refusal -> refusal);
    }

    private static ReplicatedState apply(ReplicatedState before, Change change) {
        Transition transition = change.applyTo(before);
        assertThat(reason(transition)).isEqualTo("done");
        return transition.state();
    }

    private static PublishSuccessor publish(String uid, String primary) {
        return new PublishSuccessor(uid, new TreeMap<>(Map.of(KEY, primary)), new TreeSet<>(List.of(KEY + "/ipv4")));
    }

    private static RegisterRecovery register(String uid, long epoch) {
        FailureSummary failure = new FailureSummary(
                new InstanceKey("db1", 3306),
                "DeadMaster",
                "",
                List.of(),
                "db1:3306",
                "orders",
                "",
                true,
                false,
                List.of(),
                "");
        return new RegisterRecovery(uid, RecoveryKind.PRIMARY, failure, "n1", epoch, 0, true, NOW, Duration.ofHours(1));
    }

    private static ResolveRecovery resolve(String uid) {
        return new ResolveRecovery(
                uid,
                new RecoveryRecord.Result(
                        false,
                        Optional.empty(),
                        "",
                        "",
                        BinlogCoordinates.NONE,
                        List.of(),
                        List.of(),
                        List.of("interrupted")),
                NOW);
    }
}
