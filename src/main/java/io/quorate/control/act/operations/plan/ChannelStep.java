package io.quorate.control.act.operations.plan;

import io.quorate.model.ChannelSetup;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A step that adjusts or checks a replication channel without changing its source. */
public sealed interface ChannelStep extends Step {

    /**
     * Sets the replication delay; zero removes it. The SQL thread must be stopped, and on MariaDB the I/O thread too.
     */
    record SetDelay(InstanceKey key, String channel, Duration delay) implements ChannelStep {
        @Override
        public String describe() {
            return delay.isZero()
                    ? "remove the replication delay"
                    : "set the replication delay to " + delay.toSeconds() + " s";
        }
    }

    /**
     * Skips the transaction that stopped the channel's SQL thread. The transaction is identified at execution time, and
     * is skipped by GTID if it has one, otherwise with the skip counter. Does nothing if the error has cleared.
     *
     * @param errorNumber the error seen at planning time; the step fails if the current error differs
     * @param requiresGtid whether the server can skip only by GTID ({@code gtid_mode=ON})
     */
    record SkipTransaction(InstanceKey key, String channel, int errorNumber, boolean requiresGtid)
            implements ChannelStep {
        @Override
        public String describe() {
            return "skip the transaction that fails with error " + errorNumber;
        }
    }

    /**
     * Sets the stopped channel's account from the server's {@code ReplicationCredentialsQuery}, or from MySQL's
     * connection metadata table.
     *
     * @param disablesTls whether TLS is disabled first; TLS is enabled again if the credentials include a TLS key
     */
    record RenewAccount(InstanceKey key, String channel, boolean disablesTls) implements ChannelStep {

        public RenewAccount(InstanceKey key, String channel) {
            this(key, channel, false);
        }

        @Override
        public String describe() {
            return "set the replication account from the credentials on the server"
                    + (disablesTls ? ", without TLS, which its source does not offer" : "");
        }
    }

    /**
     * Removes the channels that a copy has brought from its donor, with their relay logs.
     *
     * @param names the channels that the copy may have brought. Any other one is an operator's
     * @param own the channel that the server had before the copy, which is created again without a source or an account
     */
    record ReplaceChannels(InstanceKey key, List<String> names, Optional<ChannelSetup> own) implements ChannelStep {
        @Override
        public String describe() {
            return "remove the donor's replication channels"
                    + (own.isPresent() ? ", and restore its own with its options and filters" : "");
        }
    }

    /**
     * Starts a stopped MariaDB channel, which receives nothing after the transactions in {@code until}.
     *
     * @param executed the server's GTIDs at planning time; the step fails if it has executed more
     */
    record StartUntilGtids(InstanceKey key, String channel, GtidSet executed, GtidSet until) implements ChannelStep {
        @Override
        public String describe() {
            return "replicate up to " + until.toLine();
        }
    }

    /**
     * Compares the replica's GTIDs with its source's. Fails if the replica has skipped any of the source's
     * transactions, or if it is behind and applies nothing within the timeout.
     */
    record CompareWithSource(InstanceKey key, String channel, InstanceKey source, Duration progressTimeout)
            implements ChannelStep {

        @Override
        public String describe() {
            return "compare its transactions with those of " + source + " (at most " + progressTimeout.toSeconds()
                    + " s)";
        }

        @Override
        public Duration timeout() {
            return progressTimeout.plus(STATEMENT_TIMEOUT);
        }
    }
}
