package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.ChannelOption;
import io.quorate.adapters.mysql.FailingTransaction;
import io.quorate.adapters.mysql.ReplicationCredentials;
import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.plan.ChannelStep;
import io.quorate.model.ReplicationChannel;
import java.util.Map;
import java.util.Optional;

/** Runs the channel steps that depend on the server's current state. */
final class ChannelCalls {

    private ChannelCalls() {}

    static void skipTransaction(ServerWriter connection, ChannelStep.SkipTransaction step)
            throws ServerException, StepFailure {
        Optional<FailingTransaction> transaction = connection.history().failingTransaction(step.channel());
        if (transaction.isPresent()) {
            skip(connection, step, transaction.get());
        }
    }

    private static void skip(ServerWriter connection, ChannelStep.SkipTransaction step, FailingTransaction transaction)
            throws ServerException, StepFailure {
        if (transaction.errorNumber() != step.errorNumber()) {
            throw new StepFailure("replication now fails with a different error, " + transaction.errorNumber() + ": "
                    + transaction.message());
        }
        if (transaction.gtid().isPresent()) {
            connection.history().injectEmpty(transaction.gtid().get());
            return;
        }
        if (step.requiresGtid()) {
            throw new StepFailure("the server does not report the GTID of the failing transaction, which is needed to"
                    + " skip it with GTID_MODE = ON; check that performance_schema is on");
        }
        connection.history().skipNext(step.channel());
    }

    static void renewAccount(ServerWriter connection, ChannelStep.RenewAccount step)
            throws ServerException, StepFailure {
        Optional<ReplicationCredentials> credentials =
                connection.channelSettings().readCredentials(step.channel());
        if (credentials.isEmpty()) {
            throw new StepFailure(
                    "the replication account cannot be read from the server; check ReplicationCredentialsQuery");
        }
        if (step.disablesTls()) {
            connection.channelSettings().copyOptions(step.channel(), Map.of(ChannelOption.SSL, "0"));
        }
        connection.channelSettings().setCredentials(step.channel(), credentials.get());
    }

    static void replaceChannels(ServerWriter connection, ChannelStep.ReplaceChannels step) throws ServerException {
        for (ReplicationChannel channel : connection.readStatus().channels()) {
            if (step.names().contains(channel.name()) || channel.name().isEmpty()) {
                connection.stopReplication(channel.name(), ReplicationThreads.BOTH);
                connection.resetReplication(channel.name());
            }
        }
        if (step.own().isPresent()) {
            connection.channelSettings().create(step.own().get());
        }
    }
}
