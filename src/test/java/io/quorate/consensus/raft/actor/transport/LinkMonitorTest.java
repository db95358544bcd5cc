package io.quorate.consensus.raft.actor.transport;

import static io.quorate.consensus.raft.actor.transport.LinkMonitor.Action.PING_CONTROL_CONNECTION;
import static io.quorate.consensus.raft.actor.transport.LinkMonitor.Action.PING_MESSAGE_CONNECTION;
import static io.quorate.consensus.raft.actor.transport.LinkMonitor.Action.RESET_CONTROL_CONNECTION;
import static io.quorate.consensus.raft.actor.transport.LinkMonitor.Action.RESET_MESSAGE_CONNECTION;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.TestSeed;
import io.quorate.consensus.raft.actor.transport.LinkMonitor.Action;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LinkMonitorTest {

    private static final int TIMEOUT_TICKS = 4;
    private static final int MEBIBYTE = 1024 * 1024;

    private final LinkMonitor monitor = new LinkMonitor(TIMEOUT_TICKS);
    private long sentBytes;

    /** Runs ticks in which pings on the working connections are answered at once. */
    private List<Action> runTicks(int ticks, boolean messageConnectionWorks, boolean controlConnectionWorks) {
        List<Action> allActions = new ArrayList<>();
        for (int i = 0; i < ticks; i++) {
            Set<Action> actions = monitor.tick(sentBytes);
            if (messageConnectionWorks && actions.contains(PING_MESSAGE_CONNECTION)) {
                monitor.onMessageReply(sentBytes);
            }
            if (controlConnectionWorks && actions.contains(PING_CONTROL_CONNECTION)) {
                monitor.onControlReply();
            }
            allActions.addAll(actions);
        }
        return allActions;
    }

    @Test
    void aWorkingLinkGetsLessThanOnePingPerTickAndIsNeverReconnected() {
        assertThat(runTicks(1000, true, true))
                .containsOnly(PING_MESSAGE_CONNECTION, PING_CONTROL_CONNECTION)
                .hasSizeLessThanOrEqualTo(750);
    }

    @Test
    void repliesThatAreLateButWithinTheTimeoutCauseNoReconnect() {
        for (int round = 0; round < 20; round++) {
            assertThat(runTicks(TIMEOUT_TICKS, false, false))
                    .doesNotContain(RESET_MESSAGE_CONNECTION, RESET_CONTROL_CONNECTION);
            monitor.onMessageReply(0);
            monitor.onControlReply();
        }
    }

    @Test
    void anUnresponsiveNodeIsAlwaysReconnectedWithinSixTicks() {
        Random random = new Random(TestSeed.get());
        for (int round = 0; round < 5000; round++) {
            sentBytes += random.nextBoolean() ? random.nextInt(MEBIBYTE) : 0;
            runTicks(random.nextInt(random.nextBoolean() ? 8 : 300), random.nextBoolean(), random.nextBoolean());
            if (random.nextInt(3) == 0) {
                assertThat(runTicks(6, false, false)).contains(RESET_MESSAGE_CONNECTION, RESET_CONTROL_CONNECTION);
            }
        }
    }

    @Test
    void aFailedControlConnectionIsReplacedAndTheMessageConnectionIsKept() {
        runTicks(10, true, true);
        assertThat(runTicks(9, true, false)).contains(RESET_CONTROL_CONNECTION);
        assertThat(runTicks(100, true, false)).doesNotContain(RESET_MESSAGE_CONNECTION);
    }

    @Test
    void aFailedMessageConnectionIsReplacedThoughControlPingsAreAnswered() {
        sentBytes = 100L * MEBIBYTE;
        runTicks(10, true, true);
        assertThat(runTicks(6, false, true)).contains(RESET_MESSAGE_CONNECTION);
    }

    @Test
    void aLargeTransferDelaysAReconnectOnlyWhileControlPingsAreAnswered() {
        runTicks(10, true, true);
        sentBytes += MEBIBYTE;
        assertThat(runTicks(60, false, true)).doesNotContain(RESET_MESSAGE_CONNECTION, RESET_CONTROL_CONNECTION);
        assertThat(runTicks(TIMEOUT_TICKS, false, false)).contains(RESET_MESSAGE_CONNECTION);

        sentBytes += MEBIBYTE;
        assertThat(runTicks(60, false, true))
                .as("actions while the transfer is resent")
                .doesNotContain(RESET_MESSAGE_CONNECTION);
        assertThat(runTicks(15, false, true)).contains(RESET_MESSAGE_CONNECTION);
    }

    @Test
    void aDeadNodeGetsFewControlPings() {
        assertThat(runTicks(1000, false, false))
                .filteredOn(PING_CONTROL_CONNECTION::equals)
                .hasSizeLessThanOrEqualTo(200);
    }
}
