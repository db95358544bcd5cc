package io.quorate.jdbc;

import io.quorate.jdbc.Program.Role;
import io.quorate.jdbc.Program.Step;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Runs a program on our driver with its faults, and on the plain driver without them. After {@code 40001}, both roll
 * back and go on. Any other error from a fault ends the program, and its claim is checked against the tables.
 */
final class ProgramComparison {

    static final String EQUAL = "equal";
    static final String REFUSED = "read-only refusal";
    private static final String UNWRAPPED = "lost while unwrapped";

    /** A server refuses ROLLBACK in an XA transaction. */
    private static final String XA_IS_ACTIVE = "XAE07";

    /** @param kind stays the same while a program is shrunk */
    record Difference(String kind, String detail) {}

    /** {@link #EQUAL}, or the last error that a fault has caused. */
    String ending = EQUAL;

    private final RoutedServer server;
    private final Program program;
    private final List<Step> steps;
    private final Map<Integer, String> results = new TreeMap<>();
    private final Set<Integer> rolledBack = new TreeSet<>();
    private final List<Difference> differences = new ArrayList<>();
    private int end;

    ProgramComparison(RoutedServer server, Program program) {
        this.server = server;
        this.program = program;
        this.steps = program.steps();
    }

    Optional<Difference> compare() throws SQLException {
        try (Connection connection = server.reset().connect(program.settings())) {
            runOurs(new ProgramRun(server, connection));
        }
        List<String> rows = server.finalRows();
        List<String> expected = runPlain(end);
        if (end < steps.size() && Set.of("08007", REFUSED, UNWRAPPED).contains(ending)) {
            require(includes(rows, expected) && includes(runPlain(end + 1), rows), "rows after " + ending, rows);
        } else {
            require(rows.equals(expected), "rows after " + ending, rows + ", not " + expected);
        }
        for (int failed : rolledBack) {
            int start = failed;
            while (start > 0 && steps.get(start - 1).role() != Role.BOUNDARY) {
                start--;
            }
            require(
                    runPlain(start).equals(runPlain(failed)),
                    "40001 after a partial commit",
                    steps.get(failed).name());
        }
        return differences.stream().findFirst();
    }

    private void runOurs(ProgramRun run) throws SQLException {
        for (; end < steps.size(); end++) {
            try {
                results.put(end, describe(steps.get(end).call().on(run)));
            } catch (SQLException e) {
                String state = faultOf(e, steps.get(end));
                if (state == null) {
                    results.put(end, describe(e));
                } else if (!recover(run, state, e)) {
                    return;
                }
            }
        }
    }

    private static @Nullable String faultOf(SQLException error, Step step) {
        String state = String.valueOf(error.getSQLState());
        if (SqlErrors.serverError(error).getErrorCode() == 1290) {
            return REFUSED;
        }
        if (String.valueOf(error.getMessage()).startsWith("Quorate")) {
            return Set.of("40001", "08006", "08007").contains(state) ? state : null;
        }
        return step.name().startsWith("unwrapped") && state.startsWith("08") ? UNWRAPPED : null;
    }

    /** Returns whether the program goes on. */
    private boolean recover(ProgramRun run, String state, SQLException error) throws SQLException {
        ending = state;
        boolean hasCause = steps.subList(0, end).stream()
                .anyMatch(step -> program.isMovable() ? step.role() == Role.FAULT : step.isDisturbance());
        require(hasCause, "an error without a cause", error);
        try {
            run.abandonTransaction();
        } catch (SQLException e) {
            boolean isClosed =
                    run.connection.isClosed() && String.valueOf(e.getSQLState()).startsWith("08");
            require(isClosed || XA_IS_ACTIVE.equals(e.getSQLState()), "neither usable nor closed", e);
            require(!program.isMovable(), "closed although it could move", error + ", then " + e);
            return false;
        }
        return state.equals("40001") && rolledBack.add(end);
    }

    /** Returns the rows that the first steps leave. */
    private List<String> runPlain(int count) throws SQLException {
        try (Connection connection = server.reset().connectPlain(program.settings())) {
            ProgramRun run = new ProgramRun(server, connection);
            for (int i = 0; i < count; i++) {
                if (rolledBack.contains(i)) {
                    try {
                        run.abandonTransaction();
                    } catch (SQLException e) {
                        require(false, "only the plain rollback fails", e);
                    }
                } else if (!steps.get(i).isDisturbance()) {
                    String result = resultOf(steps.get(i), run);
                    require(
                            i == end || result.equals(results.get(i)),
                            "result",
                            steps.get(i).name() + " gives " + results.get(i) + ", not " + result);
                }
            }
        } catch (SQLException e) {
            // Connector/J rolls back when it closes.
            if (!XA_IS_ACTIVE.equals(e.getSQLState())) {
                throw e;
            }
        }
        return server.finalRows();
    }

    private static String resultOf(Step step, ProgramRun run) throws SQLException {
        try {
            return describe(step.call().on(run));
        } catch (SQLException e) {
            if (step.name().contains(";")) {
                // MariaDB Connector/J still expects more results, and would hang when it next prepares a statement.
                var _ = run.connection.isValid(0);
            }
            return describe(e);
        }
    }

    private static String describe(@Nullable Object result) {
        return result instanceof SQLException error
                ? error.getClass().getSimpleName() + " " + error.getSQLState() + " " + error.getErrorCode()
                        + (error instanceof BatchUpdateException batch ? Arrays.toString(batch.getUpdateCounts()) : "")
                : Arrays.deepToString(new Object[] {result});
    }

    /** Counts repeated rows too. */
    private static boolean includes(List<String> all, List<String> part) {
        return part.stream().allMatch(new ArrayList<>(all)::remove);
    }

    private void require(boolean holds, String kind, Object detail) {
        if (!holds) {
            differences.add(new Difference(kind, detail.toString()));
        }
    }
}
