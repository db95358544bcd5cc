package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.plan.BinlogStep;
import io.quorate.control.act.operations.plan.ChannelStep;
import io.quorate.control.act.operations.plan.ClientStep;
import io.quorate.control.act.operations.plan.SettingStep;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import io.quorate.model.gtid.MariaDbGtidSet;
import java.time.Duration;
import java.util.function.Supplier;

/** Reads a server to find out whether a step whose connection broke has taken effect. */
final class StepEffects {

    private StepEffects() {}

    /** Whether running the step twice in a row has the effect of running it once. */
    static boolean isRepeatable(Step step) {
        return !step.changesServer()
                || step instanceof Step.StopReplication
                || step instanceof Step.StartReplication
                || step instanceof Step.ChangeSource
                || step instanceof Step.CopyAccount
                || step instanceof ChannelStep.ReplaceChannels
                || step instanceof Step.ResetReplication
                || step instanceof Step.SetReadOnly
                || step instanceof Step.SetSemiSync
                || step instanceof SettingStep.ConfigureSemiSync
                || step instanceof SettingStep.SetOfflineMode
                || step instanceof ClientStep.DisconnectClients
                || step instanceof BinlogStep.SetSlavePosFromBinlog;
    }

    /** Whether MariaDB's I/O thread has given up, so that a start of the SQL thread would delete the relay logs. */
    static boolean wouldNowDiscardRelayLogs(Step step, ServerGateway server) throws ServerException {
        return step instanceof Step.StartReplication start
                && start.threads() == Step.Threads.SQL
                && server.readStatus()
                        .channel(start.channel())
                        .filter(channel -> channel.wouldPurgeRelayLogs()
                                && channel.ioThread() == ThreadState.STOPPED
                                && channel.ioError().isPresent())
                        .isPresent();
    }

    /**
     * False if the effect is absent or cannot be read. A server that should become writable is never confirmed here,
     * because it may have restarted writable, without the settings of the preceding steps.
     */
    static boolean isConfirmed(Step step, ServerGateway server, Supplier<Duration> stepTime) {
        try {
            if (step instanceof Step.StopReplication stop) {
                return server.readStatus()
                        .channel(stop.channel())
                        .filter(channel -> isStopped(channel, stop.threads()))
                        .isPresent();
            }
            if (step instanceof Step.ResetReplication reset) {
                return server.readStatus().channel(reset.channel()).isEmpty();
            }
            if (step instanceof Step.SetSemiSync semiSync && semiSync.side() == Step.SetSemiSync.Side.SOURCE) {
                return server.readStatus().isSemiSyncSource() == semiSync.enabled();
            }
            if (step instanceof Step.SetReadOnly fence && fence.readOnly()) {
                ReplicationStatus status = server.readStatus();
                return status.isReadOnly()
                        && (status.isSuperReadOnly() || !fence.superReadOnly() || isMariaDb(status))
                        // A primary that is read-only because it has restarted may have lost its last commits.
                        && server.uptime().compareTo(stepTime.get()) >= 0;
            }
            return false;
        } catch (ServerException unreadable) {
            return false;
        }
    }

    /** MariaDB has no {@code super_read_only}. */
    private static boolean isMariaDb(ReplicationStatus status) {
        return status.executed().filter(MariaDbGtidSet.class::isInstance).isPresent();
    }

    private static boolean isStopped(ReplicationChannel channel, Step.Threads threads) {
        return (threads == Step.Threads.SQL || channel.ioThread() == ThreadState.STOPPED)
                && (threads == Step.Threads.IO || channel.sqlThread() == ThreadState.STOPPED);
    }
}
