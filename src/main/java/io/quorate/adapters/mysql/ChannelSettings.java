package io.quorate.adapters.mysql;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.ChannelSetup;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The settings of a replication channel that survive a change of source. Calls block and share the connection, lock and
 * timeout of their {@link ServerGateway}.
 */
public interface ChannelSettings {
    /** The temporary channel of {@link ServerWriter#tryConnecting}. Probes ignore it. */
    String TRIAL_CHANNEL = "quorate_trial";

    /**
     * Reads the channel's account with {@code ReplicationCredentialsQuery}, falling back to MySQL's
     * {@code mysql.slave_master_info} and then to {@code ReplicationUser}. Empty if none gives an account.
     */
    Optional<ReplicationCredentials> readCredentials(String channel) throws ServerException;

    /** The accounts of {@code ReplicationCredentialsQuery} and of {@code ReplicationUser}, in that order. */
    default List<ReplicationCredentials> readConfiguredCredentials() throws ServerException {
        return List.of();
    }

    /** The account in MySQL's {@code mysql.slave_master_info}. Empty on MariaDB, and if that table cannot be read. */
    default Optional<ReplicationCredentials> readStoredCredentials(String channel) throws ServerException {
        return Optional.empty();
    }

    /** The channel's options; empty if the channel does not exist. */
    Map<ChannelOption, String> readOptions(String channel) throws ServerException;

    /** The channel's options and filters; empty if the channel does not exist. */
    Optional<ChannelSetup> readSetup(String channel) throws ServerException;

    /** The part that a {@link ServerWriter} adds. */
    interface Writer extends ChannelSettings {

        /**
         * Sets {@code SOURCE_DELAY}. The SQL thread must be stopped (MariaDB: both threads).
         *
         * @param delay whole seconds
         */
        void setDelay(String channel, Duration delay) throws ServerException;

        /** Changes the channel's account. The I/O thread must be stopped (MariaDB: both threads). */
        void setCredentials(String channel, ReplicationCredentials credentials) throws ServerException;

        /**
         * Applies the options of another server's channel, creating this channel if needed. Skips those of its host and its role, and
         * keeps file paths that the channel already has. The I/O thread must be stopped (MariaDB: both threads).
         */
        void copyOptions(String channel, Map<ChannelOption, String> options) throws ServerException;

        /** Creates a channel with this setup, and without a source or an account. */
        void create(ChannelSetup setup) throws ServerException;
    }
}
