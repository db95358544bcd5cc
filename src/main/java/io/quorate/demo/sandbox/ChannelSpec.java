package io.quorate.demo.sandbox;

import java.time.Duration;
import java.util.Optional;

/**
 * The settings of a replica's channel.
 *
 * @param account the replication user, whose password equals its name
 * @param delay the replication delay in whole seconds; none if absent
 * @param heartbeat the heartbeat period; the server's default if absent
 * @param name the channel's name; empty for the default channel
 * @param usesTls whether the replica uses TLS, without verifying the certificate
 */
public record ChannelSpec(
        String account, Optional<Duration> delay, Optional<Duration> heartbeat, String name, boolean usesTls) {

    /** On the default channel, without TLS. */
    public ChannelSpec(String account, Optional<Duration> delay, Optional<Duration> heartbeat) {
        this(account, delay, heartbeat, "", false);
    }

    public static ChannelSpec standard() {
        return new ChannelSpec(SandboxAccounts.REPLICATION, Optional.empty(), Optional.empty());
    }
}
