package io.quorate.control.act.operations.run;

import io.quorate.base.concurrent.Deadline;
import io.quorate.model.InstanceKey;
import java.time.Duration;

/** Holds an operation's report back until its server's discarded GTIDs are retired, so that a takeover can follow at once. */
record RetirementWait(InstanceKey server, OperationServices services) {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration INTERVAL = Duration.ofMillis(100);

    /** Blocks. The reconciler goes on after the timeout. */
    void await() {
        Deadline deadline = services.tasks().deadline(TIMEOUT);
        while (services.log().state().metadata().discardRecords().barsPromotionOf(server) && !deadline.isExpired()) {
            // The reconciler runs after each probe.
            services.tasks().waitFor(services.refresher().probe(server), deadline.remaining());
            services.tasks().sleep(INTERVAL);
        }
    }
}
