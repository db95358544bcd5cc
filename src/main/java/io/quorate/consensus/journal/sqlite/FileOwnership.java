package io.quorate.consensus.journal.sqlite;

import io.quorate.consensus.journal.store.JournalInUseException;
import io.quorate.consensus.journal.store.OwnerIdentity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ensures that only one process writes an SQLite journal, with an operating system lock on {@code <file>.lock}. The
 * lock is held until {@link #close} or the end of the process. The lock file names its holder and records that the
 * journal was created, so that an emptied journal is not mistaken for a new one. The lock file is never deleted,
 * because two processes could then lock different files with the same name.
 */
final class FileOwnership implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(FileOwnership.class);
    private static final String JOURNAL_CREATED_LINE = "journal created";

    /**
     * The journals that this process has locked. They are tracked here because a file lock does not exclude the process
     * that holds it, and closing a second channel on the file would release the lock.
     */
    private static final Map<Path, String> HELD_BY_THIS_PROCESS = new ConcurrentHashMap<>();

    private final Path file;
    private final FileChannel channel;
    private boolean isJournalCreated;

    private FileOwnership(Path file, FileChannel channel, boolean isJournalCreated) {
        this.file = file;
        this.channel = channel;
        this.isJournalCreated = isJournalCreated;
    }

    /**
     * Throws a {@link JournalInUseException} that names the holder if the lock is taken. The file's directory must
     * exist.
     */
    static FileOwnership acquire(String storeName, Path databaseFile) throws IOException {
        Path resolvedPath = realPath(databaseFile);
        String existingHolder = HELD_BY_THIS_PROCESS.putIfAbsent(resolvedPath, OwnerIdentity.describe());
        if (existingHolder != null) {
            throw JournalInUseException.heldBy(storeName, "this same " + existingHolder);
        }
        boolean isAcquired = false;
        try {
            FileOwnership ownership = lock(storeName, resolvedPath);
            isAcquired = true;
            return ownership;
        } finally {
            if (!isAcquired) {
                HELD_BY_THIS_PROCESS.remove(resolvedPath);
            }
        }
    }

    /** Resolves symbolic links, so that each file has one path. */
    private static Path realPath(Path file) throws IOException {
        if (Files.exists(file)) {
            return file.toRealPath();
        }
        Path directory = file.toAbsolutePath().getParent();
        return directory == null ? file : directory.toRealPath().resolve(file.getFileName());
    }

    private static FileOwnership lock(String storeName, Path resolvedPath) throws IOException {
        Path lockFile = resolvedPath.resolveSibling(resolvedPath.getFileName() + ".lock");
        FileChannel channel = FileChannel.open(
                lockFile, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        try {
            String previousContent = read(channel);
            FileLock lock = channel.tryLock();
            if (lock == null) {
                channel.close();
                String holder = previousContent.lines().findFirst().orElse("");
                throw JournalInUseException.heldBy(storeName, holder.isEmpty() ? "another process" : holder);
            }
            FileOwnership ownership =
                    new FileOwnership(resolvedPath, channel, previousContent.contains(JOURNAL_CREATED_LINE));
            ownership.writeLockFile();
            return ownership;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    private static String read(FileChannel channel) throws IOException {
        ByteBuffer text = ByteBuffer.allocate(1024);
        while (text.hasRemaining() && channel.read(text, text.position()) > 0) {
            // Read until the end of the file or until the buffer is full.
        }
        return new String(text.array(), 0, text.position(), StandardCharsets.UTF_8);
    }

    private void writeLockFile() throws IOException {
        String text = OwnerIdentity.describe() + "\n" + (isJournalCreated ? JOURNAL_CREATED_LINE + "\n" : "");
        channel.truncate(0);
        channel.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), 0);
        channel.force(true);
    }

    /** Whether a journal has been created at this path before. */
    boolean wasJournalCreated() {
        return isJournalCreated;
    }

    void markJournalCreated() throws IOException {
        if (!isJournalCreated) {
            isJournalCreated = true;
            writeLockFile();
        }
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            // The operating system releases the lock when the process ends.
            LOG.warn("Lock file was not closed cleanly [{}]", file, e);
        } finally {
            HELD_BY_THIS_PROCESS.remove(file);
        }
    }
}
