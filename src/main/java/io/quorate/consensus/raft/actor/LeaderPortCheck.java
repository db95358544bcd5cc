package io.quorate.consensus.raft.actor;

import io.quorate.consensus.raft.core.membership.NodeId;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Connects once to a leader that has missed some heartbeats. A refused connection suggests that the leader's process is
 * gone, whereas the host of a paused leader still accepts connections. Not thread-safe.
 */
final class LeaderPortCheck {

    private static final int MISSED_HEARTBEATS = 5;

    private final Duration silence;
    private final Executor blockingExecutor;
    private final Consumer<NodeId> onRefused;
    private OptionalLong checkedMessageAt = OptionalLong.empty();

    /** @param onRefused called on a thread of the executor */
    LeaderPortCheck(Duration heartbeat, Executor blockingExecutor, Consumer<NodeId> onRefused) {
        this.silence = heartbeat.multipliedBy(MISSED_HEARTBEATS);
        this.blockingExecutor = blockingExecutor;
        this.onRefused = onRefused;
    }

    void onTick(NodeId leader, PeerRouter router, long nowNanos) {
        OptionalLong lastMessageAt = router.lastMessageAtNanos(leader);
        if (nowNanos - lastMessageAt.orElse(nowNanos) < silence.toNanos() || lastMessageAt.equals(checkedMessageAt)) {
            return;
        }
        checkedMessageAt = lastMessageAt;
        router.addressOf(leader)
                .ifPresent(address -> blockingExecutor.execute(() -> {
                    if (refusesConnections(address, silence)) {
                        onRefused.accept(leader);
                    }
                }));
    }

    static boolean refusesConnections(String address, Duration timeout) {
        int colon = address.lastIndexOf(':');
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))),
                    (int) timeout.toMillis());
            return false;
        } catch (IOException e) {
            return e instanceof ConnectException;
        }
    }
}
