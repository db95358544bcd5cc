package io.quorate.demo.sandbox;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Lets one thread of one process at a time prepare a cache entry. A file lock excludes only other processes, and a
 * second attempt in the same JVM fails instead of waiting. Each lock file therefore also has an in-memory lock.
 */
final class FolderLock {

    private static final Map<Path, ReentrantLock> LOCAL_LOCKS = new ConcurrentHashMap<>();

    interface Work {
        void run() throws IOException;
    }

    private FolderLock() {}

    /** Runs the work while holding the lock for the path, waiting for the lock if necessary. */
    static void withLock(Path path, Work work) throws IOException {
        Path file = path.toAbsolutePath().resolveSibling(path.getFileName() + ".lock");
        ReentrantLock localLock = LOCAL_LOCKS.computeIfAbsent(file, f -> new ReentrantLock());
        localLock.lock();
        try {
            Files.createDirectories(file.getParent());
            try (FileChannel channel = open(file)) {
                channel.lock();
                work.run();
            }
        } finally {
            localLock.unlock();
        }
    }

    /**
     * Locks the file unless it is already locked. The lock lasts until the returned channel is closed or this process
     * exits.
     */
    static Optional<FileChannel> tryLock(Path file) throws IOException {
        FileChannel channel = open(file);
        try {
            if (channel.tryLock() != null) {
                return Optional.of(channel);
            }
        } catch (OverlappingFileLockException lockedByThisJvm) {
            channel.close();
            return Optional.empty();
        }
        channel.close();
        return Optional.empty();
    }

    private static FileChannel open(Path file) throws IOException {
        return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }
}
