package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.ChannelOption;
import io.quorate.adapters.mysql.ChannelSettings;
import io.quorate.adapters.mysql.ReplicationCredentials;
import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.SourceChange;
import io.quorate.adapters.mysql.sql.CallDeadline;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SessionRunner;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationError;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tests whether a server can log in to a source as a replica, using a temporary channel on that server. The channel
 * requests a binary log that does not exist. The source first checks the account and its privilege, then answers with
 * error 1236 and sends no event.
 */
record TrialChannel(
        ServerWriter server, SessionRunner calls, ReplicationCommands commands, NetTimeoutOverride netTimeout) {
    private static final Logger LOG = LoggerFactory.getLogger(TrialChannel.class);
    private static final String CHANNEL_NAME = ChannelSettings.TRIAL_CHANNEL;

    /**
     * The file name is chosen to sort before all real binary log names, because a semi-sync source treats a requested
     * position as an acknowledgement of everything before it.
     */
    private static final BinlogCoordinates NO_SUCH_LOG = BinlogCoordinates.binary("!quorate-trial.000001", 4);

    /** A MySQL 8.0 replica reports the source's error 1236 as error 13114. */
    private static final Set<Integer> LOG_NOT_FOUND_ERRORS = Set.of(1236, 13114);

    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    Optional<ReplicationError> connect(
            InstanceKey source, ReplicationCredentials credentials, Map<ChannelOption, String> options)
            throws ServerException {
        removeChannel();
        try {
            server.channelSettings().copyOptions(CHANNEL_NAME, options);
            server.channelSettings().setCredentials(CHANNEL_NAME, credentials);
            server.changeSource(
                    CHANNEL_NAME,
                    new SourceChange(source, SourceChange.Positioning.FILE_AND_POSITION, Optional.of(NO_SUCH_LOG)));
            return calls.call(this::start);
        } finally {
            removeChannel();
        }
    }

    private Optional<ReplicationError> start(Session session) throws SQLException {
        netTimeout.lower(session, ServerGateway.TRIAL_CONNECT_TIMEOUT_SECONDS);
        try {
            commands.run(session, dialect -> dialect.start(CHANNEL_NAME, ReplicationThreads.IO));
            CallDeadline deadline = CallDeadline.in(TIMEOUT);
            while (!deadline.isExpired()) {
                Optional<ReplicationError> error = status(session)
                        .map(row -> new ReplicationError(
                                (int) row.numberOrZero("last_io_errno"), row.textOrEmpty("last_io_error")))
                        .filter(ReplicationError::isPresent);
                if (error.isPresent()) {
                    return error.filter(ioError -> !LOG_NOT_FOUND_ERRORS.contains(ioError.number()));
                }
                session.query("SELECT SLEEP(0.01)");
            }
            return Optional.of(
                    new ReplicationError(0, "the source did not respond within " + TIMEOUT.toSeconds() + " s"));
        } finally {
            netTimeout.restore(session);
        }
    }

    private Optional<Row> status(Session session) throws SQLException {
        return commands.run(session, dialect -> dialect.replicationStatus().get(0)).stream()
                .filter(row ->
                        row.textOrEmpty("channel_name", "connection_name").equals(CHANNEL_NAME))
                .findFirst();
    }

    private void removeChannel() {
        try {
            if (calls.call(this::status).isPresent()) {
                server.stopReplication(CHANNEL_NAME, ReplicationThreads.IO);
                server.resetReplication(CHANNEL_NAME);
            }
        } catch (ServerException e) {
            LOG.warn(
                    "Failed to remove the channel {} from {}; run RESET REPLICA ALL for it: {}",
                    CHANNEL_NAME,
                    server.key(),
                    e.getMessage());
        }
    }
}
