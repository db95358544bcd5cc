package io.quorate.app.log;

import static io.quorate.app.log.Outage.Verdict.END;
import static io.quorate.app.log.Outage.Verdict.HAND_OVER;
import static io.quorate.app.log.Outage.Verdict.WAIT;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class OutageTest {

    private final Outage outage = new Outage(Duration.ofSeconds(30), Duration.ofSeconds(2), 0);

    @Test
    void aLeaderHandsOverOnceAndTheNodeEndsWhenItLasts() {
        List<Outage.Verdict> verdicts =
                LongStream.rangeClosed(1, 15).mapToObj(n -> look(2 * n)).toList();
        assertThat(verdicts.subList(0, 2)).containsOnly(WAIT);
        assertThat(verdicts.get(2)).isEqualTo(HAND_OVER);
        assertThat(verdicts.subList(3, 14)).containsOnly(WAIT);
        assertThat(verdicts.get(14)).isEqualTo(END);
    }

    @Test
    void aGoodAnswerBeginsTheCountAnew() {
        for (int second = 2; second < 28; second += 2) {
            look(second);
        }
        outage.isOver(nanos(28));
        assertThat(look(30)).isEqualTo(WAIT);
        assertThat(look(32)).isEqualTo(WAIT);
        assertThat(look(34)).isEqualTo(HAND_OVER);
        assertThat(look(36)).isEqualTo(WAIT);
    }

    @Test
    void whileTheProcessStoodStillNobodyLooked() {
        assertThat(look(2)).isEqualTo(WAIT);
        assertThat(look(600)).isEqualTo(WAIT);
        assertThat(look(602)).isEqualTo(WAIT);
        assertThat(look(604)).isEqualTo(HAND_OVER);
    }

    private Outage.Verdict look(long second) {
        return outage.look(nanos(second));
    }

    private static long nanos(long seconds) {
        return Duration.ofSeconds(seconds).toNanos();
    }
}
