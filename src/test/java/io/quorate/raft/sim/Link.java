package io.quorate.raft.sim;

import java.util.ArrayDeque;
import java.util.Deque;

/** A one-way link between two machines. */
final class Link {

    /** The capacity of a connection's buffers, in messages. Further messages are dropped. */
    private static final int HELD_LIMIT = 200;

    private final Deque<Runnable> held = new ArrayDeque<>();
    private int cuts;
    private int slowdowns;
    private boolean isDisconnected;
    private long lastArrival;

    boolean isCut() {
        return cuts > 0;
    }

    /** Whether messages are being buffered because the connection has not been reestablished since a cut. */
    boolean isHolding() {
        return isDisconnected;
    }

    boolean isSlow() {
        return slowdowns > 0;
    }

    void cut() {
        cuts++;
    }

    void beginSlowdown() {
        slowdowns++;
    }

    void endSlowdown() {
        slowdowns--;
    }

    /** Undoes one cut, and returns whether it was the last. */
    boolean uncut() {
        return --cuts == 0;
    }

    void hold(Runnable delivery) {
        isDisconnected = true;
        if (held.size() < HELD_LIMIT) {
            held.add(delivery);
        }
    }

    /** Reestablishes the connection, and returns the buffered deliveries in order. */
    Deque<Runnable> release() {
        Deque<Runnable> all = new ArrayDeque<>(held);
        held.clear();
        isDisconnected = false;
        return all;
    }

    /** Delays the arrival if necessary, so that a message never overtakes an earlier one. */
    long inOrder(long arrival) {
        lastArrival = Math.max(lastArrival, arrival);
        return lastArrival;
    }
}
