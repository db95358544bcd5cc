package io.quorate.sim.server;

import io.quorate.adapters.mysql.ChannelOption;
import io.quorate.adapters.mysql.ChannelSettings;
import io.quorate.adapters.mysql.ReplicationCredentials;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.ChannelSetup;
import io.quorate.model.Secret;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The channel settings of a simulated server. By default, every server returns the replication credentials, as if
 * {@code ReplicationCredentialsQuery} were configured.
 */
record SimChannelSettings(Connection connection) implements ChannelSettings.Writer {

    @Override
    public void setDelay(String channel, Duration delay) throws ServerException {
        connection.requireDefaultChannel(channel);
        connection.changeChannel(
                Statement.Kind.CHANGE_CHANNEL,
                "CHANGE REPLICATION SOURCE TO SOURCE_DELAY = " + delay.toSeconds(),
                server -> {
                    server.channel.beginChange(/* affectsReceiver= */ false, /* affectsApplier= */ true);
                    server.channel.applier.delay = Duration.ofSeconds(delay.toSeconds());
                });
    }

    @Override
    public Optional<ReplicationCredentials> readCredentials(String channel) throws ServerException {
        connection.requireDefaultChannel(channel);
        return connection.read(
                server -> Optional.of(ReplicationCredentials.of(SimServer.REPLICATION_USER, Secret.of("simulated")))
                        .filter(account -> server.canSupplyAccount()));
    }

    @Override
    public void setCredentials(String channel, ReplicationCredentials credentials) throws ServerException {
        connection.requireDefaultChannel(channel);
        connection.changeChannel(
                Statement.Kind.CHANGE_CHANNEL,
                "CHANGE REPLICATION SOURCE TO SOURCE_USER = " + credentials.user(),
                server -> {
                    server.channel.beginChange(/* affectsReceiver= */ true, /* affectsApplier= */ false);
                    server.channel.user = credentials.user();
                });
    }

    @Override
    public Map<ChannelOption, String> readOptions(String channel) throws ServerException {
        connection.requireDefaultChannel(channel);
        return connection.read(server -> server.channel.exists()
                ? Map.of(ChannelOption.CONNECT_RETRY, Long.toString(server.channel.receiver.connectRetry.toSeconds()))
                : Map.of());
    }

    @Override
    public void copyOptions(String channel, Map<ChannelOption, String> options) throws ServerException {
        connection.requireDefaultChannel(channel);
        if (options.isEmpty() && connection.read(server -> server.channel.exists())) {
            return;
        }
        connection.changeChannel(
                Statement.Kind.CHANGE_CHANNEL, "CHANGE REPLICATION SOURCE TO " + new TreeMap<>(options), server -> {
                    server.channel.changeOptions();
                    String retry = options.get(ChannelOption.CONNECT_RETRY);
                    if (retry != null) {
                        server.channel.receiver.connectRetry = Duration.ofSeconds(Long.parseLong(retry));
                    }
                });
    }

    @Override
    public Optional<ChannelSetup> readSetup(String channel) throws ServerException {
        connection.requireDefaultChannel(channel);
        return connection.read(server -> Optional.of(new ChannelSetup(
                        channel,
                        new TreeMap<>(Map.of(
                                ChannelOption.CONNECT_RETRY.name(),
                                        Long.toString(server.channel.receiver.connectRetry.toSeconds()),
                                ChannelOption.DELAY.name(), Long.toString(server.channel.applier.delay.toSeconds()))),
                        new TreeMap<>(),
                        List.of()))
                .filter(setup -> server.channel.exists()));
    }

    @Override
    public void create(ChannelSetup setup) throws ServerException {
        copyOptions(
                setup.name(),
                Map.of(
                        ChannelOption.CONNECT_RETRY,
                        setup.options().getOrDefault(ChannelOption.CONNECT_RETRY.name(), "60")));
        setDelay(
                setup.name(),
                Duration.ofSeconds(Long.parseLong(setup.options().getOrDefault(ChannelOption.DELAY.name(), "0"))));
    }
}
