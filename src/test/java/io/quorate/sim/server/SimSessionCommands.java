package io.quorate.sim.server;

import io.quorate.adapters.mysql.SessionActivity;
import io.quorate.adapters.mysql.WriterSessions;
import io.quorate.adapters.mysql.WriterSessions.Mark;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.SqlErrors;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** @param mayBlock false for a prober, whose calls take no simulated time */
record SimSessionCommands(Connection connection, ServerSession session, boolean mayBlock)
        implements WriterSessions.Commands<ServerException> {

    private SimServer roundTrip() throws ServerException {
        return mayBlock ? connection.sendOn(session) : session.server;
    }

    @Override
    public long sessionId() {
        return session.id;
    }

    @Override
    public boolean mark(Mark mark) throws ServerException {
        var _ = roundTrip();
        session.mark = mark;
        return true;
    }

    @Override
    public Set<Long> listMarked(Mark mark) throws ServerException {
        return roundTrip().sessions.values().stream()
                .filter(other -> other.mark == mark && other.activity() != SessionActivity.GONE)
                .map(other -> other.id)
                .collect(Collectors.toSet());
    }

    @Override
    public Map<Long, SessionActivity> readActivities(Set<Long> ids) throws ServerException {
        SimServer server = roundTrip();
        return ids.stream().collect(Collectors.toMap(id -> id, id -> ServerSession.activityOf(server, id)));
    }

    @Override
    public void kill(long id) throws ServerException {
        SimServer server = roundTrip();
        Optional.ofNullable(server.sessions.get(id))
                .ifPresent(other -> server.network.eventQueue.applyChange(other::kill));
    }

    @Override
    public Duration pause(Duration time) {
        if (mayBlock) {
            connection.gateways.tasks.sleep(time);
        }
        return time;
    }

    @Override
    public ServerException refusal(String reason) {
        return SqlErrors.toServerException(connection.key, SqlErrors.notAdmitted(reason), /* isPartial= */ false);
    }
}
