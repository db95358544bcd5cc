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

/** Runs a {@link PasswordStep}. */
record PasswordCalls(ServerWriter replica, ServerConnections connections, StepStateStore stateStore) {

    void run(PasswordStep step) throws ServerException, StepFailure {
        if (step instanceof PasswordStep.End) {
            stateStore.markReconnected(step.key());
            return;
        }
        Optional<ReplicationCredentials> account = replica.configuredReplicationAccount();
        if (account.isEmpty()) {
            throw new StepFailure("no replication account is configured; set ReplicationUser and ReplicationPassword");
        }
        if (step instanceof PasswordStep.Begin begin) {
            begin(begin, account.get());
        } else {
            store((PasswordStep.Store) step, account.get());
        }
    }

    private void begin(PasswordStep.Begin step, ReplicationCredentials account) throws ServerException, StepFailure {
        String user = replica.readStatus()
                .channel(step.channel())
                .map(ReplicationChannel::user)
                .orElse("");
        if (!user.equals(account.user())) {
            throw new StepFailure("its channel uses the account '" + user + "', but the configured account is '"
                    + account.user() + "'");
        }
        if (connections.to(step.source()).refuses(account)) {
            throw new StepFailure(step.source()
                    + " would refuse the configured password; correct ReplicationPassword, and reload the nodes");
        }
        stateStore.storeReconnect(step.key(), step.source(), replica.netTimeout());
    }

    private void store(PasswordStep.Store step, ReplicationCredentials account) throws ServerException, StepFailure {
        String name = step.channel();
        ChannelSettings.Writer settings = replica.channelSettings();
        Map<ChannelOption, String> options = settings.readOptions(name);
        if (replica.readStatus()
                .channel(name)
                .filter(channel -> channel.ioThread() == ThreadState.STOPPED
                        && channel.sqlThread().isRunning())
                .isEmpty()) {
            throw new StepFailure("another session has started or stopped a replication thread");
        }
        if (!step.restartsSqlThread()) {
            settings.setCredentials(name, account);
            return;
        }
        if (!replica.awaitRelayLogsApplied(name, Duration.ZERO)) {
            throw new StepFailure("its relay logs are not applied, and the change would discard them");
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
    }
}
