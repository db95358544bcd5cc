package io.quorate.adapters.mysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.model.InstanceKey;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class WriterSessionsTest {

    private static final InstanceKey KEY = new InstanceKey("db1", 3306);

    private final WriterSessions sessions = new WriterSessions();
    private final Map<Long, SessionActivity> marked = new TreeMap<>();
    private final List<String> sent = new ArrayList<>();
    private OptionalLong epoch = OptionalLong.of(1);
    private Runnable onQuery = () -> {};
    private boolean hasFreeMark = true;

    WriterSessionsTest() {
        sessions.followLeadership(() -> epoch);
    }

    private final class Session implements WriterSessions.Commands<IllegalStateException> {
        private final long id;

        Session(long id) {
            this.id = id;
        }

        @Override
        public long sessionId() {
            return id;
        }

        @Override
        public boolean mark(WriterSessions.Mark mark) {
            onQuery.run();
            marked.put(id, SessionActivity.IDLE);
            return hasFreeMark;
        }

        @Override
        public Set<Long> listMarked(WriterSessions.Mark mark) {
            onQuery.run();
            sent.add("list");
            return marked.keySet();
        }

        @Override
        public Map<Long, SessionActivity> readActivities(Set<Long> ids) {
            return ids.stream().collect(Collectors.toMap(other -> other, marked::get));
        }

        @Override
        public void kill(long other) {
            marked.remove(other);
        }

        @Override
        public Duration pause(Duration time) {
            sent.add("pause");
            return time;
        }

        @Override
        public IllegalStateException refusal(String reason) {
            return new IllegalStateException(reason);
        }
    }

    private boolean sweep() {
        return sessions.sweep(KEY, new Session(99));
    }

    @Test
    void theSecondConnectionOfAnIsolationFenceBelongsToNoLeaderEither() {
        assertThat(WriteClaim.isolationFence().asFence().belongsToLeader()).isFalse();
        assertThat(TestClaims.CLAIM.asFence().belongsToLeader()).isTrue();
    }

    @Test
    void aServerCostsOneQueryInEachEpoch() {
        assertThat(List.of(sweep(), sweep())).containsOnly(true);
        epoch = OptionalLong.of(2);
        assertThat(sweep()).isTrue();

        assertThat(sent).containsExactly("list", "list");
    }

    @Test
    void aLeaderThatIsDeposedDuringItsSweepSparesItsSuccessor() {
        onQuery = () -> {
            epoch = OptionalLong.empty();
            marked.put(7L, SessionActivity.IDLE);
        };

        assertThat(sweep()).isFalse();
        assertThat(marked).containsOnlyKeys(7L);
    }

    @Test
    void aSessionThatIsMarkedAfterTheLeaseIsRefused() {
        onQuery = () -> epoch = OptionalLong.empty();

        assertThatThrownBy(() -> sessions.admit(KEY, TestClaims.CLAIM, new Session(1)))
                .isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aStatementThatMustFinishIsAwaitedOnceAndItsSessionIsKilledAfterwards() {
        marked.put(7L, SessionActivity.UNINTERRUPTIBLE);
        assertThat(sweep()).isFalse();
        assertThat(sent).contains("pause");

        sent.clear();
        assertThat(sweep()).isFalse();
        assertThat(sent).containsExactly("list");

        marked.put(7L, SessionActivity.IDLE);
        assertThat(sweep()).isTrue();
        assertThat(marked).isEmpty();
    }

    @Test
    void aStatementOnItsWayEndsWithItsClaim() {
        AtomicReference<Verdict> obstacle = new AtomicReference<>(Verdict.allowed());
        sessions.admit(
                        KEY,
                        new WriteClaim(
                                WriteClaim.Kind.REPAIR,
                                "test",
                                Verdict::allowed,
                                () -> Objects.requireNonNull(obstacle.get())),
                        new Session(1))
                .setChanging(true);
        sessions.admit(KEY, TestClaims.CLAIM, new Session(2)).setChanging(true);

        obstacle.set(Verdict.refused("a recovery has begun"));

        assertThat(sweep()).isTrue();
        assertThat(marked).containsOnlyKeys(2L);
    }

    @Test
    void onlyAFenceGoesOnWithoutAMark() {
        hasFreeMark = false;

        assertThatThrownBy(() -> sessions.admit(KEY, TestClaims.CLAIM, new Session(1)))
                .isInstanceOf(IllegalStateException.class);
        assertThat(sessions.admit(KEY, TestClaims.CLAIM.asFence(), new Session(2)))
                .isNotNull();
    }
}
