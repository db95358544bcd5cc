package io.quorate.control.act.operations.plan;

import java.util.List;

/**
 * Steps that run on several servers in parallel. The stage ends when all servers have finished.
 *
 * @param purpose the heading, such as "Promote db2:3306"
 * @param maxConcurrency how many servers run their steps at a time
 */
public record Stage(String purpose, List<ServerSteps> stepsPerServer, int maxConcurrency) {

    public Stage {
        stepsPerServer = List.copyOf(stepsPerServer);
        if (maxConcurrency < 1) {
            throw new IllegalArgumentException("a stage needs a concurrency of at least 1, not " + maxConcurrency);
        }
    }

    /** Creates a stage without a concurrency limit. */
    public Stage(String purpose, List<ServerSteps> stepsPerServer) {
        this(purpose, stepsPerServer, Integer.MAX_VALUE);
    }

    public static Stage of(String purpose, ServerSteps... stepsPerServer) {
        return new Stage(purpose, List.of(stepsPerServer));
    }
}
