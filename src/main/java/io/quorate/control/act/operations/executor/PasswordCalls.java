package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.ChannelOption;
import io.quorate.adapters.mysql.ChannelSettings;
import io.quorate.adapters.mysql.ReplicationCredentials;
import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.plan.PasswordStep;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Runs a {@link PasswordStep}. Each method returns the reason for a failure, or empty on success. */
record PasswordCalls(ServerWriter replica, ServerConnections connections, StepStateStore stateStore) {

    Optional<String> run(PasswordStep step) throws ServerException {
        if (step instanceof PasswordStep.End) {
            stateStore.markReconnected(step.key());
            return Optional.empty();
        }
        Optional<ReplicationCredentials> account = replica.configuredReplicationAccount();
        if (account.isEmpty()) {
            return Optional.of("no replication account is configured; set ReplicationUser and ReplicationPassword");
        }
        return step instanceof PasswordStep.Begin begin
                ? begin(begin, account.get())
                : store((PasswordStep.Store) step, account.get());
    }

    private Optional<String> begin(PasswordStep.Begin step, ReplicationCredentials account) throws ServerException {
        String user = replica.readStatus()
                .channel(step.channel())
                .map(ReplicationChannel::user)
                .orElse("");
        if (!user.equals(account.user())) {
            return Optional.of("its channel uses the account '" + user + "', but the configured account is '"
                    + account.user() + "'");
        }
        if (connections.to(step.source()).refuses(account)) {
            return Optional.of(step.source()
                    + " would refuse the configured password; correct ReplicationPassword, and reload the nodes");
        }
        return stateStore.storeReconnect(step.key(), step.source(), replica.netTimeout());
    }

    private Optional<String> store(PasswordStep.Store step, ReplicationCredentials account) throws ServerException {
        String name = step.channel();
        ChannelSettings.Writer settings = replica.channelSettings();
        Map<ChannelOption, String> options = settings.readOptions(name);
        if (replica.readStatus()
                .channel(name)
                .filter(channel -> channel.ioThread() == ThreadState.STOPPED
                        && channel.sqlThread().isRunning())
                .isEmpty()) {
            return Optional.of("another session has started or stopped a replication thread");
        }
        if (!step.restartsSqlThread()) {
            settings.setCredentials(name, account);
            return Optional.empty();
        }
        if (!replica.awaitRelayLogsApplied(name, Duration.ZERO)) {
            return Optional.of("its relay logs are not applied, and the change would discard them");
        }
        // One step, so that no recovery can end the operation while both threads are stopped.
        try {
            replica.stopReplication(name, ReplicationThreads.SQL);
            settings.setCredentials(name, account);
            // Every CHANGE MASTER resets the heartbeat period.
            String heartbeat = options.get(ChannelOption.HEARTBEAT_PERIOD);
            if (heartbeat != null) {
                settings.copyOptions(name, Map.of(ChannelOption.HEARTBEAT_PERIOD, heartbeat));
            }
        } finally {
            replica.startReplication(name, ReplicationThreads.SQL);
        }
        return Optional.empty();
    }
}
