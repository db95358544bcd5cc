package io.quorate.demo.sandbox;

import ch.qos.logback.classic.LoggerContext;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Starts servers and topologies, and removes them all when closed. On Ctrl-C a shutdown hook removes them. If this
 * process is killed, the kernel kills the servers (see {@link Launcher}), and the next sandbox on this machine deletes
 * their files.
 *
 * <p>A sandbox is safe for use by several threads and processes, but a {@link SandboxServer} is not thread-safe.
 */
public final class Sandbox implements AutoCloseable {

    private static final String FOLDER_PREFIX = "quorate-sandbox-";

    /**
     * A folder is not treated as abandoned before this age, because a newer one may belong to a process that has not
     * locked it yet.
     */
    private static final Duration MIN_ABANDONED_AGE = Duration.ofMinutes(1);

    private static final Duration WORKER_TIMEOUT = Duration.ofSeconds(30);

    /**
     * The folders of this JVM's sandboxes, whose lock files must not be opened again. File locks belong to the process,
     * so opening and closing one of those files would release its lock.
     */
    private static final Set<Path> OWN_FOLDERS = ConcurrentHashMap.newKeySet();

    private final SandboxFolders folders;
    private final Consumer<String> messages;
    private final Path folder;
    private final FileChannel ownerLock;
    private final Thread shutdownHook;
    private final Map<ServerDistribution, ServerInstallation> installations = new EnumMap<>(ServerDistribution.class);
    private final List<SandboxServer> servers = new CopyOnWriteArrayList<>();
    private final AtomicInteger serverCount = new AtomicInteger();

    /** Cleanup holds the write lock. Threads that create files and processes hold the read lock. */
    private final ReadWriteLock workLock = new ReentrantReadWriteLock();

    private volatile boolean isClosed;

    /** Held during cleanup, so that a concurrent cleanup waits until it has finished. */
    private final Object removalLock = new Object();

    /** Guarded by {@link #removalLock}. */
    private boolean isRemoved;

    private Sandbox(SandboxFolders folders, Consumer<String> messages) throws IOException {
        this.folders = folders;
        this.messages = messages;
        removeAbandoned(folders.work());
        this.folder = Files.createTempDirectory(folders.work(), FOLDER_PREFIX);
        OWN_FOLDERS.add(folder);
        this.ownerLock = FolderLock.tryLock(folder.resolve("owner"))
                .orElseThrow(() -> new SandboxException("Cannot take ownership of " + folder));
        this.shutdownHook = new Thread(this::removeAtExit, "sandbox-cleanup");
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    /**
     * Uses the standard folders. {@code messages} receives one line for each setup step, such as unpacking a server.
     */
    public static Sandbox open(Consumer<String> messages) {
        return open(SandboxFolders.standard(), messages);
    }

    public static Sandbox open(SandboxFolders folders, Consumer<String> messages) {
        try {
            return new Sandbox(folders, messages);
        } catch (IOException e) {
            throw new SandboxException("Cannot use " + folders.work() + " for servers: " + e.getMessage(), e);
        }
    }

    /** Why this machine cannot run the distribution; empty if it can. Unpacks the distribution if necessary. */
    public Optional<String> unavailabilityReason(ServerDistribution distribution) {
        try {
            installation(distribution);
            return Optional.empty();
        } catch (DistributionUnavailable e) {
            return Optional.ofNullable(e.getMessage());
        }
    }

    /** Returns the first distribution that this machine can run, and emits a message for each one skipped. */
    public ServerDistribution firstAvailable(List<ServerDistribution> distributions) {
        for (ServerDistribution distribution : distributions) {
            Optional<String> reason = unavailabilityReason(distribution);
            if (reason.isEmpty()) {
                return distribution;
            }
            messages.accept(reason.get());
        }
        throw new SandboxException("None of " + distributions + " can run on this machine");
    }

    /** Starts a server with the standard options. */
    public SandboxServer start(ServerDistribution distribution) {
        return start(ServerSpec.of(distribution));
    }

    public SandboxServer start(ServerSpec spec) {
        return start(spec, SandboxHost.LOOPBACK);
    }

    public SandboxServer start(ServerSpec spec, SandboxHost host) {
        return runIfOpen(() -> launch(spec, host));
    }

    private SandboxServer launch(ServerSpec spec, SandboxHost host) {
        ServerInstallation installation = installation(spec.distribution());
        Path serverFolder = folder.resolve(Integer.toString(serverCount.incrementAndGet()));
        try {
            Files.createDirectory(serverFolder);
        } catch (IOException e) {
            throw new SandboxException("Cannot create " + serverFolder + ": " + e.getMessage(), e);
        }
        SandboxServer server = new SandboxServer(installation, spec, serverFolder, host);
        servers.add(server);
        new DataTemplate(folders.cache(), folder, messages).copyTo(server.dataFolder(), installation);
        server.start();
        if (spec.isStock()) {
            server.execute("SET sql_log_bin = 0", SandboxAccounts.DROP_ALL_BUT_ROOT);
        }
        return server;
    }

    /** Makes a stopped server use another version from its next start, at which MySQL upgrades the data directory. */
    public void install(SandboxServer server, ServerDistribution distribution) {
        server.install(installation(distribution));
    }

    /** Returns a builder for a topology whose servers have this version. */
    public TopologyBuilder topology(ServerDistribution distribution) {
        return new TopologyBuilder(this, ServerSpec.of(distribution));
    }

    ServerInstallation installation(ServerDistribution distribution) {
        return runIfOpen(() -> find(distribution));
    }

    private synchronized ServerInstallation find(ServerDistribution distribution) {
        return installations.computeIfAbsent(distribution, d -> new InstallationFinder(folders, messages).find(d));
    }

    private <T> T runIfOpen(Supplier<T> task) {
        workLock.readLock().lock();
        try {
            if (isClosed) {
                throw new SandboxException("The sandbox in " + folder + " is closed");
            }
            return task.get();
        } finally {
            workLock.readLock().unlock();
        }
    }

    /** Kills all its servers and deletes their files. */
    @Override
    public void close() {
        // The hook stays registered until cleanup has finished. Ctrl-C can kill a server that is just starting, which
        // triggers this method shortly before the JVM itself handles the signal.
        removeAll();
        try {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException alreadyShuttingDown) {
            // The running hook will find nothing left to remove.
        }
    }

    /** Kills the processes first, so that work in other threads fails at once and cleans up after itself. */
    private void removeAtExit() {
        // Clients in this process would log each connection that the end of the servers breaks.
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext loggers) {
            loggers.stop();
        }
        try {
            isClosed = true;
            Launcher.shutDown();
            removeAll();
        } catch (SandboxException e) {
            System.err.println(e.getMessage());
        }
    }

    private void removeAll() {
        isClosed = true;
        synchronized (removalLock) {
            if (!isRemoved) {
                removeNow();
                isRemoved = true;
            }
        }
    }

    private void removeNow() {
        servers.forEach(SandboxServer::killPermanently);
        boolean hasWriteLock = awaitWorkers();
        try {
            servers.forEach(SandboxServer::close);
            servers.clear();
            FileTree.delete(folder);
            ownerLock.close();
            OWN_FOLDERS.remove(folder);
        } catch (IOException e) {
            throw new SandboxException("Cannot delete " + folder + ": " + e.getMessage(), e);
        } finally {
            if (hasWriteLock) {
                workLock.writeLock().unlock();
            }
        }
    }

    /** Waits until no thread is creating files. Returns false on timeout. */
    private boolean awaitWorkers() {
        try {
            return workLock.writeLock().tryLock(WORKER_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Deletes the folders of killed processes, which are recognized by an unlocked {@code owner} file. */
    private static void removeAbandoned(Path workFolder) throws IOException {
        try (Stream<Path> folders = Files.list(workFolder)) {
            for (Path folder : folders.filter(Sandbox::isSandbox).toList()) {
                Path owner = folder.resolve("owner");
                if (Files.isWritable(owner) && !OWN_FOLDERS.contains(folder) && isOld(folder)) {
                    Optional<FileChannel> lock = FolderLock.tryLock(owner);
                    if (lock.isPresent()) {
                        FileTree.delete(folder);
                        lock.get().close();
                    }
                }
            }
        }
    }

    private static boolean isOld(Path folder) throws IOException {
        return Files.getLastModifiedTime(folder)
                .toInstant()
                .plus(MIN_ABANDONED_AGE)
                .isBefore(Instant.now());
    }

    private static boolean isSandbox(Path folder) {
        return String.valueOf(folder.getFileName()).startsWith(FOLDER_PREFIX);
    }
}
