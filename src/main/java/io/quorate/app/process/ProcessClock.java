package io.quorate.app.process;

import io.quorate.model.NodeClock;
import io.quorate.model.WallTime;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.Consumer;

/** Holds the {@link NodeClock} that all nodes in this process share. */
public final class ProcessClock {

    private static final NodeClock CLOCK = new NodeClock(InstantSource.system(), System::nanoTime);

    private static volatile Consumer<Duration> shiftHandler = offset -> {};

    static {
        WallTime.setOffsetSupplier(CLOCK::wallClockOffset);
    }

    private ProcessClock() {}

    public static NodeClock get() {
        return CLOCK;
    }

    /**
     * Requests that the node restart with its clock shifted by the offset, to match the other nodes' clocks. Takes
     * effect only in a process that runs exactly one node.
     */
    public static void requestShift(Duration offset) {
        shiftHandler.accept(offset);
    }

    /** @param handler must not block */
    public static void onShiftRequest(Consumer<Duration> handler) {
        shiftHandler = handler;
    }
}
