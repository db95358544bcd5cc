package io.quorate.consensus.raft.sim;

import java.util.ArrayDeque;
import java.util.Deque;

/** A one-way link between two machines. */
final class Link {

    /** The capacity of a connection's buffers, in messages. Further messages are dropped. */
    private static final int MAX_BUFFERED_MESSAGES = 200;

    private final Deque<Runnable> bufferedDeliveries = new ArrayDeque<>();
    private int activeCuts;
    private int activeSlowdowns;
    private boolean isDisconnected;
    private long lastArrival;

    boolean isCut() {
        return activeCuts > 0;
    }

    /** Whether messages are being buffered because the connection has not been reestablished since a cut. */
    boolean isBuffering() {
        return isDisconnected;
    }

    boolean isSlow() {
        return activeSlowdowns > 0;
    }

    void cut() {
        activeCuts++;
    }

    void beginSlowdown() {
        activeSlowdowns++;
    }

    void endSlowdown() {
        activeSlowdowns--;
    }

    /** Undoes one cut, and returns whether it was the last. */
    boolean undoCut() {
        return --activeCuts == 0;
    }

    void buffer(Runnable delivery) {
        isDisconnected = true;
        if (bufferedDeliveries.size() < MAX_BUFFERED_MESSAGES) {
            bufferedDeliveries.add(delivery);
        }
    }

    /** Reestablishes the connection, and returns the buffered deliveries in order. */
    Deque<Runnable> reconnect() {
        Deque<Runnable> deliveries = new ArrayDeque<>(bufferedDeliveries);
        bufferedDeliveries.clear();
        isDisconnected = false;
        return deliveries;
    }

    /** Delays the arrival if necessary, so that a message never overtakes an earlier one. */
    long orderedArrivalTime(long arrival) {
        lastArrival = Math.max(lastArrival, arrival);
        return lastArrival;
    }
}
