package io.quorate.app.process;

import io.quorate.model.NodeClock;
import io.quorate.model.WallTime;
import java.time.InstantSource;

/** The one {@link NodeClock} of this process. */
public final class ProcessClock {

    private static final NodeClock CLOCK = new NodeClock(InstantSource.system(), System::nanoTime);

    static {
        WallTime.follow(CLOCK::wallClockAhead);
    }

    private ProcessClock() {}

    public static NodeClock get() {
        return CLOCK;
    }
}
