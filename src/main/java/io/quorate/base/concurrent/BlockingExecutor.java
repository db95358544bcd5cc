package io.quorate.base.concurrent;

import akka.dispatch.DispatcherPrerequisites;
import akka.dispatch.ExecutorServiceConfigurator;
import akka.dispatch.ExecutorServiceFactory;
import com.typesafe.config.Config;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;

/**
 * The Akka executor for blocking calls, configured in {@code reference.conf}. It starts a virtual thread for each task,
 * named after the actor system and the dispatcher.
 *
 * <p>The number of threads is unbounded, so callers must limit how much work they submit. For example, each server's
 * prober has at most one call in flight.
 */
public final class BlockingExecutor extends ExecutorServiceConfigurator {

    private final String systemName;

    public BlockingExecutor(Config config, DispatcherPrerequisites prerequisites) {
        super(config, prerequisites);
        systemName = prerequisites.settings().name();
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory platformThreads) {
        return () -> Executors.newThreadPerTaskExecutor(
                Thread.ofVirtual().name(systemName + "-" + id).factory());
    }
}
