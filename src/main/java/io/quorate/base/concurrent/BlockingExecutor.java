package io.quorate.base.concurrent;

import akka.dispatch.DispatcherPrerequisites;
import akka.dispatch.ExecutorServiceConfigurator;
import akka.dispatch.ExecutorServiceFactory;
import com.typesafe.config.Config;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;

/**
 * The Akka executor for blocking calls, configured in {@code reference.conf}. From JDK 24 on it uses virtual threads,
 * which no longer pin their carrier inside {@code synchronized}. On older JDKs it uses at most {@code threads} platform
 * threads, which exit after 20 s of idleness. {@code virtual-threads = off} selects platform threads on every JDK.
 *
 * <p>The queue is unbounded, so callers must limit how much work they submit. For example, each server's prober has at
 * most one call in flight.
 */
public final class BlockingExecutor extends ExecutorServiceConfigurator {

    private static final int FIRST_RELEASE_WITHOUT_PINNING = 24;
    private static final int DEFAULT_THREADS = 64;
    private static final Optional<MethodHandle> VIRTUAL_THREAD_EXECUTOR_FACTORY = findVirtualThreadExecutorFactory();

    private final int maxThreads;
    private final boolean allowsVirtualThreads;

    public BlockingExecutor(Config config, DispatcherPrerequisites prerequisites) {
        super(config, prerequisites);
        maxThreads = config.hasPath("threads") ? config.getInt("threads") : DEFAULT_THREADS;
        allowsVirtualThreads = !config.hasPath("virtual-threads") || config.getBoolean("virtual-threads");
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threadFactory) {
        return () -> (allowsVirtualThreads ? virtualThreads() : Optional.<ExecutorService>empty())
                .orElseGet(() -> new ElasticPool(maxThreads, threadFactory));
    }

    /** Returns an executor that starts a virtual thread for each task; empty before JDK 24. */
    public static Optional<ExecutorService> virtualThreads() {
        return VIRTUAL_THREAD_EXECUTOR_FACTORY.map(BlockingExecutor::invoke);
    }

    private static ExecutorService invoke(MethodHandle handle) {
        try {
            return (ExecutorService) handle.invokeExact();
        } catch (Throwable e) {
            throw new IllegalStateException("cannot create a virtual-thread executor", e);
        }
    }

    /** Looks the method up by name, because it does not exist at source level 17. */
    private static Optional<MethodHandle> findVirtualThreadExecutorFactory() {
        if (Runtime.version().feature() < FIRST_RELEASE_WITHOUT_PINNING) {
            return Optional.empty();
        }
        try {
            return Optional.of(MethodHandles.publicLookup()
                    .findStatic(
                            Executors.class,
                            "newVirtualThreadPerTaskExecutor",
                            MethodType.methodType(ExecutorService.class)));
        } catch (ReflectiveOperationException e) {
            return Optional.empty();
        }
    }
}
