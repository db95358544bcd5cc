package io.quorate.sim.server;

import io.quorate.adapters.mysql.CanaryConnection;
import io.quorate.adapters.mysql.sql.ServerException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/** Writes a drill's rows into the server's only table, with negative keys. The simulation's invariants cover them. */
final class SimCanaryConnection implements CanaryConnection {

    private static final long ROWS_PER_RUN = 1_000_000;

    private final Connection connection;

    SimCanaryConnection(Connection connection) {
        this.connection = connection;
    }

    @Override
    public Optional<String> obstacle() throws ServerException {
        return connection.read(server -> Optional.empty());
    }

    @Override
    public void prepare() throws ServerException {
        connection.read(server -> true);
    }

    @Override
    public OptionalLong write(long run, long sequence, List<Long> serverIds) throws ServerException {
        return connection.call(connection.callTimeout, () -> {
            SimServer server = connection.query(reached -> reached);
            long serverId = server.serverId;
            if (!serverIds.contains(serverId)) {
                return OptionalLong.empty();
            }
            Write write =
                    new SimClient(server.network, connection.gateways.node).write(server, firstRow(run) + sequence);
            connection.await(connection.callTimeout, _ -> write.state() != Write.State.PENDING);
            return write.isAcknowledged() ? OptionalLong.of(serverId) : OptionalLong.empty();
        });
    }

    @Override
    public Set<Long> sequences(long run) throws ServerException {
        return connection.read(
                server -> server.rows().subMap(firstRow(run), firstRow(run) + ROWS_PER_RUN).keySet().stream()
                        .map(row -> row - firstRow(run))
                        .collect(Collectors.toSet()));
    }

    private static long firstRow(long run) {
        return -(run % Integer.MAX_VALUE + 2) * ROWS_PER_RUN;
    }

    @Override
    public void close() {
        connection.close();
    }
}
