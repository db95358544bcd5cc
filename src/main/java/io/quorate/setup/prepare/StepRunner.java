package io.quorate.setup.prepare;

import io.quorate.adapters.mysql.sql.CallDeadline;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.model.InstanceKey;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Executes the steps of a plan. It sends each statement once, and reads the servers again before a risky one. */
final class StepRunner {

    /** A syntax error, a string that is too long, and a wrong value: their messages quote part of the statement. */
    private static final Set<Integer> ERRORS_THAT_QUOTE = Set.of(1064, 1470, 1525);

    private final Goal goal;
    private final AdminSessions sessions;
    private final Fleet fleet;
    private final List<GtidSwitch> switches = new ArrayList<>();

    /** @param fleet the reading from which the steps were planned */
    StepRunner(Goal goal, AdminSessions sessions, Fleet fleet) {
        this.goal = goal;
        this.sessions = sessions;
        this.fleet = fleet;
    }

    void run(PreparationStep step) throws SQLException, ServerException, InterruptedException {
        InstanceKey key = step.server();
        switch (step) {
            case PreparationStep.Statement statement -> execute(statement);
            case PreparationStep.Watch wait -> watch(wait);
            case PreparationStep.SwitchToGtids change -> {
                GtidSwitch gtidSwitch = new GtidSwitch(sessions, fleet.server(key), change);
                switches.add(gtidSwitch);
                gtidSwitch.run();
            }
            case PreparationStep.Checked checked -> {
                Optional<String> obstacle = checked.obstacle(fleet, ServerReader.readAll(goal, sessions));
                if (obstacle.isPresent()) {
                    throw SqlErrors.notSent(obstacle.get());
                }
                if (!step.isComment()) {
                    query(key, step.text());
                }
            }
            default -> {
                CallDeadline deadline = CallDeadline.in(ChannelWatch.WAIT_LIMIT);
                while (query(key, "SHOW GLOBAL STATUS LIKE 'Ongoing_anonymous_transaction_count'").stream()
                        .noneMatch(row -> row.textOrEmpty("value").equals("0"))) {
                    ChannelWatch.pause(deadline, "a transaction without a GTID may still be running");
                }
            }
        }
    }

    /** Restores the channels that this run has left broken, and returns a sentence about each. */
    List<String> undo() throws InterruptedException {
        List<String> results = new ArrayList<>();
        for (GtidSwitch gtidSwitch : switches) {
            gtidSwitch.undoIfBroken().ifPresent(results::add);
        }
        return results;
    }

    private void watch(PreparationStep.Watch step) throws SQLException, ServerException, InterruptedException {
        try (ChannelWatch watch = ChannelWatch.of(sessions, step.server(), step.channel(), step.source())) {
            if (step instanceof PreparationStep.CompareGtids) {
                watch.requireNoGap();
            } else if (step instanceof PreparationStep.AwaitProgress) {
                watch.awaitProgress();
            } else {
                watch.awaitCaughtUp();
            }
        }
    }

    private void execute(PreparationStep.Statement statement) throws SQLException {
        try {
            query(statement.server(), statement.sql().reveal());
        } catch (SQLException e) {
            boolean hasPassword = !statement.text().equals(statement.sql().reveal());
            throw hasPassword && ERRORS_THAT_QUOTE.contains(e.getErrorCode())
                    ? new SQLException(
                            "check the length and characters of the user name and password",
                            e.getSQLState(),
                            e.getErrorCode())
                    : e;
        }
    }

    private List<Row> query(InstanceKey server, String sql) throws SQLException {
        return sessions.to(server).query(sql);
    }
}
