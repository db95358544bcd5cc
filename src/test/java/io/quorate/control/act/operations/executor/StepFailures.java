package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.pseudogtid.CorrelationException;
import java.util.Optional;

public final class StepFailures {

    public interface Call {
        void run() throws ServerException, StepFailure, CorrelationException;
    }

    private StepFailures() {}

    /** Empty if the call succeeds. */
    public static Optional<String> failureOf(Call call) throws ServerException {
        try {
            call.run();
            return Optional.empty();
        } catch (StepFailure | CorrelationException failure) {
            return Optional.of(String.valueOf(failure.getMessage()));
        }
    }
}
