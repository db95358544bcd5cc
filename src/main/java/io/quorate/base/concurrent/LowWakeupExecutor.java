package io.quorate.base.concurrent;

import akka.dispatch.DispatcherPrerequisites;
import akka.dispatch.ExecutorServiceConfigurator;
import akka.dispatch.ExecutorServiceFactory;
import akka.dispatch.MonitorableThreadFactory;
import com.typesafe.config.Config;
import java.util.concurrent.ThreadFactory;

/**
 * The Akka executor for actors and streams with short tasks, configured in {@code reference.conf}. It creates a
 * {@link LowWakeupPool} with one thread for each processor, within {@code threads-min} and {@code threads-max}.
 */
public final class LowWakeupExecutor extends ExecutorServiceConfigurator {

    private final int threads;

    public LowWakeupExecutor(Config config, DispatcherPrerequisites prerequisites) {
        super(config, prerequisites);
        threads = Math.min(
                Math.max(Runtime.getRuntime().availableProcessors(), config.getInt("threads-min")),
                config.getInt("threads-max"));
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threadFactory) {
        ThreadFactory namedFactory = threadFactory instanceof MonitorableThreadFactory akkaFactory
                ? akkaFactory.withName(akkaFactory.name() + "-" + id)
                : threadFactory;
        return () -> new LowWakeupPool(threads, namedFactory);
    }
}
