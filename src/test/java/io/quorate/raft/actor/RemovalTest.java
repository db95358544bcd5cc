package io.quorate.raft.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.core.membership.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

class RemovalTest {

    private static final Removal.Notice AT_TEN = new Removal.Notice(new NodeId("n1"), 10);

    private final Removal removal = new Removal();

    @Test
    void isNewsOnceAndTellsWhatToDo() {
        assertThat(removal.accept(AT_TEN, 7, true)).isTrue();
        assertThat(removal.accept(AT_TEN, 7, true)).isFalse();
        assertThat(removal.sentence(RaftNodeSettings.at("h", 1, List.of("h:1"))).orElseThrow())
                .contains("h:1, was removed", "leader n1, entry 10", "quorate raft add h:1");
    }

    @Test
    void aNodeThatWasLetInAgainKnowsBetter() {
        assertThat(removal.accept(AT_TEN, 11, true)).isFalse();
        assertThat(removal.holds()).isFalse();
    }

    @Test
    void endsWithALaterConfigurationThatNamesTheNode() {
        removal.accept(AT_TEN, 7, true);
        assertThat(removal.hasEnded(10, false)).isFalse();
        assertThat(removal.hasEnded(10, true)).isFalse();
        assertThat(removal.hasEnded(12, false)).isFalse();
        assertThat(removal.hasEnded(12, true)).isTrue();
        assertThat(removal.holds()).isFalse();
    }
}
