package io.quorate.control.act.recovery.run;

import io.quorate.model.InstanceKey;

/** Unused: {@link FenceAttempts} schedules its own retries. */
public interface FenceAttempt {

    InstanceKey server();

    boolean run();
}
