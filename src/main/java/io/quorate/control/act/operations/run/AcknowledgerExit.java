package io.quorate.control.act.operations.run;

import io.quorate.base.concurrent.Deadline;
import io.quorate.model.Acknowledgers;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds an erasure back until the reconciler has removed the stopped server from its source's {@link Acknowledgers}. Until
 * then, a failover needs that server's relay logs.
 */
record AcknowledgerExit(InstanceKey server, InstanceKey source, OperationServices services) {

    private static final Logger LOG = LoggerFactory.getLogger(AcknowledgerExit.class);

    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final Duration INTERVAL = Duration.ofMillis(250);

    /** Blocks. The copy goes on after the timeout: the source has every commit, and the last check sees that it runs. */
    void await() {
        Deadline deadline = services.tasks().deadline(TIMEOUT);
        while (isRecordedAndDispensable()) {
            if (deadline.isExpired()) {
                LOG.warn(
                        "{} is still a recorded acknowledger of {}, so a failover during its copy may be refused",
                        server,
                        source);
                return;
            }
            // The reconciler runs after each probe.
            services.tasks().waitFor(services.refresher().probe(server), deadline.remaining());
            services.tasks().waitFor(services.refresher().probe(source), deadline.remaining());
            services.tasks().sleep(INTERVAL);
        }
    }

    private boolean isRecordedAndDispensable() {
        return services.log()
                .state()
                .recordOf(source)
                .get(Acknowledgers.class)
                .filter(record -> record.isGuaranteed()
                        && record.servers().contains(server)
                        && record.servers().size() > record.count())
                .isPresent();
    }
}
