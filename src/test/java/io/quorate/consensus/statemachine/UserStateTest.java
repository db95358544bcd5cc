package io.quorate.consensus.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.quorate.model.users.ApiToken;
import io.quorate.model.users.Grant;
import io.quorate.model.users.NamedUser;
import io.quorate.model.users.Role;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UserStateTest {

    private static final Instant NOW = Instant.parse("2026-03-01T10:00:00Z");

    private static UserChange.CreateApiToken createToken(String id) {
        return new UserChange.CreateApiToken(new ApiToken(
                id,
                "ci",
                NamedUser.local("eva"),
                Grant.onAllClusters(Role.VIEWER),
                NOW,
                NOW.plusSeconds(60),
                "digest"));
    }

    @Test
    void everyEndedSessionStaysEndedWhileTheEntriesAreBounded() {
        Random random = new Random(1);
        List<Instant> expiries = Stream.generate(() -> NOW.plusSeconds(1 + random.nextInt(500)))
                .limit(400)
                .toList();
        UserState state = UserState.EMPTY;
        for (int i = 0; i < expiries.size(); i++) {
            state = state.withEndedSession("eva", "s" + i, expiries.get(i)).withoutExpired(NOW);
        }

        assertThat(state.signOuts().values())
                .singleElement()
                .satisfies(signOuts -> assertThat(signOuts.expiryBySessionId())
                        .hasSizeLessThanOrEqualTo(UserState.MAX_SIGN_OUTS_PER_USER));
        for (int i = 0; i < expiries.size(); i++) {
            assertThat(state.isSessionEnded("eva", "s" + i, expiries.get(i))).isTrue();
        }
        assertThat(state.isSessionEnded("eva", "newer", NOW.plusSeconds(501))).isFalse();
        assertThat(state.isSessionEnded("another user", "s0", expiries.get(0))).isFalse();
        assertThat(state.withoutExpired(NOW.plusSeconds(500))).isEqualTo(UserState.EMPTY);
    }

    @Test
    void aUsersTokensAreLimited() {
        ReplicatedState state = ReplicatedState.EMPTY;
        for (int i = 0; i < UserState.MAX_TOKENS_PER_OWNER; i++) {
            state = createToken("t" + i).applyTo(state).state();
        }

        assertThat(state.registrations().userState().apiTokens()).hasSize(UserState.MAX_TOKENS_PER_OWNER);
        assertThat(createToken("one more").applyTo(state).outcome().isDone()).isFalse();
    }

    @Test
    void aSnapshotHasNoNewFieldWhileThereAreNoTokensOrSignOuts() throws IOException {
        ReplicatedState withToken =
                createToken("t").applyTo(ReplicatedState.EMPTY).state();
        ReplicatedState afterExpiry = new HousekeepingChange.RemoveExpired(NOW.plusSeconds(60), NOW, NOW)
                .applyTo(withToken)
                .state();

        assertThat(new CBORMapper()
                        .readTree(StateCodec.encode(withToken))
                        .path("registrations")
                        .has("users"))
                .isTrue();
        assertThat(new CBORMapper()
                        .readTree(StateCodec.encode(afterExpiry))
                        .path("registrations")
                        .has("users"))
                .isFalse();
    }
}
