package io.quorate.jdbc;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * JDBC calls with faults between them. Any selection of the steps is a program too.
 *
 * @param isMovable whether it uses only state that must survive every move
 */
record Program(String settings, boolean isMovable, List<Step> steps) {

    enum Role {
        CALL,
        /** The application begins or ends a transaction. */
        BOUNDARY,
        TAKEOVER,
        FAULT
    }

    @FunctionalInterface
    interface Call {
        @Nullable
        Object on(ProgramRun run) throws SQLException;
    }

    record Step(String name, Role role, Call call) {
        boolean isDisturbance() {
            return role == Role.TAKEOVER || role == Role.FAULT;
        }
    }

    Program without(int index) {
        List<Step> fewer = new ArrayList<>(steps);
        fewer.remove(index);
        return new Program(settings, isMovable, fewer);
    }

    @Override
    public String toString() {
        return settings + steps.stream().map(step -> "\n    " + step.name()).collect(Collectors.joining());
    }
}
