package io.quorate.consensus.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.RegistrationChange.AcquireAccessToken;
import io.quorate.consensus.statemachine.RegistrationChange.GenerateAccessToken;
import io.quorate.consensus.statemachine.RegistrationChange.SubmitPool;
import io.quorate.model.InstanceKey;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class RegistrationChangeTest {

    private static final Instant NOW = Instant.parse("2026-03-01T10:00:00Z");
    private ReplicatedState state = ReplicatedState.EMPTY;

    private String apply(Change change) {
        Transition transition = change.applyTo(state);
        state = transition.state();
        return transition.outcome().fold(id -> "done", refusal -> refusal);
    }

    private static <V> V entryOf(Map<String, V> map, String name) {
        return Optional.ofNullable(map.get(name)).orElseThrow();
    }

    private static GenerateAccessToken generateToken(String token, boolean isReentrant) {
        return new GenerateAccessToken(token, "me", NOW, NOW.plusSeconds(60), NOW.plusSeconds(3600), isReentrant);
    }

    private static SubmitPool submitPool(String... hosts) {
        TreeSet<InstanceKey> members = new TreeSet<>();
        for (String host : hosts) {
            members.add(new InstanceKey(host, 3306));
        }
        return new SubmitPool("readers", members, NOW, NOW.plusSeconds(3600));
    }

    @Test
    void submittingAPoolReplacesItsMembers() {
        apply(submitPool("db1", "db2"));
        apply(submitPool("db3"));
        assertThat(entryOf(state.registrations().pools(), "readers").members())
                .containsExactly(new InstanceKey("db3", 3306));
        apply(submitPool());
        assertThat(state.registrations().pools()).isEmpty();
    }

    @Test
    void anAccessTokenIssuesOneExpiringSecret() {
        apply(generateToken("t", false));
        assertThat(apply(generateToken("t", false))).isEqualTo("the access token already exists; generate a new token");
        assertThat(apply(new AcquireAccessToken("t", "d1", NOW.plusSeconds(5)))).isEqualTo("done");
        assertThat(apply(new AcquireAccessToken("t", "d2", NOW.plusSeconds(6))))
                .isEqualTo("the access token was already used");
        Registrations.AccessToken token = entryOf(state.registrations().accessTokens(), "t");
        assertThat(token.accepts("d1", NOW.plusSeconds(3599))).isTrue();
        assertThat(token.accepts("d1", NOW.plusSeconds(3600))).isFalse();
        assertThat(token.accepts("d2", NOW.plusSeconds(10))).isFalse();
    }

    @Test
    void anAccessTokenExpiresUnlessReentrant() {
        apply(generateToken("t", false));
        apply(generateToken("r", true));
        assertThat(apply(new AcquireAccessToken("t", "d", NOW.plusSeconds(60))))
                .isEqualTo("the access token has expired");
        assertThat(apply(new AcquireAccessToken("r", "d1", NOW.plusSeconds(9999))))
                .isEqualTo("done");
        assertThat(apply(new AcquireAccessToken("r", "d2", NOW.plusSeconds(9999))))
                .isEqualTo("done");
        assertThat(apply(new AcquireAccessToken("x", "d", NOW))).isEqualTo("no such access token");
        assertThat(entryOf(state.registrations().accessTokens(), "r").secretDigests())
                .hasSize(2);
    }

    @Test
    void dropsTheOldestAccessTokensBeyondTheLimit() {
        for (int i = 0; i < Registrations.MAX_ACCESS_TOKENS + 10; i++) {
            apply(new GenerateAccessToken(
                    "t" + i, "me", NOW.plusSeconds(i), NOW.plusSeconds(60), NOW.plusSeconds(3600), false));
        }
        assertThat(state.registrations().accessTokens())
                .hasSize(Registrations.MAX_ACCESS_TOKENS)
                .doesNotContainKey("t9")
                .containsKey("t10");
    }

    @Test
    void housekeepingRemovesExpiredRegistrations() {
        apply(submitPool("db1"));
        apply(generateToken("t", false));
        apply(generateToken("r", true));
        apply(new RegistrationChange.RecordInjectedPseudoGtid("db1:3306", NOW));
        apply(new HousekeepingChange.RemoveExpired(NOW.plusSeconds(3600), NOW, NOW));
        assertThat(state.registrations().pools()).isEmpty();
        assertThat(state.registrations().pseudoGtidInjections()).isEmpty();
        assertThat(state.registrations().accessTokens().keySet()).containsExactly("r");
    }

    @Test
    void dropsTheOldestRecoveryStepsBeyondTheLimit() {
        RecoveryChange.RecordSteps.Step step = new RecoveryChange.RecordSteps.Step(NOW, "x");
        for (int i = 0; i < 41; i++) {
            apply(new RecoveryChange.RecordSteps("u", java.util.Collections.nCopies(1_000, step)));
        }
        assertThat(state.recoveries().steps()).hasSize(RecoveryHistory.MAX_STEPS);
        assertThat(state.recoveries().steps().get(0).id()).isEqualTo(1_001);
        assertThat(List.copyOf(state.recoveries().steps()))
                .last()
                .satisfies(lastStep -> assertThat(lastStep.id()).isEqualTo(41_000));
    }
}
