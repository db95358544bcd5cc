package io.quorate.consensus.journal.sqlite;

import io.quorate.consensus.journal.store.JournalDamagedException;
import io.quorate.consensus.journal.store.JournalException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks and prepares the database file before SQLite opens it. Only the process that owns the file may call these
 * methods.
 */
public final class SqliteFile {

    private static final Logger LOG = LoggerFactory.getLogger(SqliteFile.class);

    private static final byte[] MAGIC = "SQLite format 3\0".getBytes(StandardCharsets.US_ASCII);

    /** File systems on which locks and write-ahead logs are unreliable (SQLite documentation, "wal.html"). */
    private static final Set<String> NETWORK_FILE_SYSTEMS =
            Set.of("nfs", "nfs4", "cifs", "smbfs", "smb3", "smb2", "fuse.sshfs", "fuse.glusterfs", "9p", "afs");

    private SqliteFile() {}

    static void requireLocal(String storeName, Path directory) throws IOException {
        String type = Files.getFileStore(directory).type();
        if (NETWORK_FILE_SYSTEMS.contains(type)) {
            throw new JournalException("The journal in " + storeName + " would be on a network file system (" + type
                    + "), where file locks and fsync are unreliable. Put it on a local disk.");
        }
    }

    /**
     * Creates an empty file that only its owner can read, because events may contain secrets. SQLite gives its other
     * files the same mode.
     */
    static void create(Path file) throws IOException {
        try {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        } catch (FileAlreadyExistsException e) {
            // Expected at every start but the first.
        } catch (UnsupportedOperationException e) {
            Files.createFile(file);
        }
    }

    /**
     * Rejects a file that is not an SQLite database, or that held a journal and is now empty. A missing file causes
     * only a warning, because it may have been removed on purpose.
     */
    static void requireIntact(String storeName, Path file, boolean wasJournalCreated) throws IOException {
        if (!Files.exists(file)) {
            if (wasJournalCreated) {
                LOG.warn(
                        "The journal in {} is missing: this node starts empty. A Raft cluster member is"
                                + " rebuilt by the other nodes; a single node restores the backup in SQLite3DataFile,"
                                + " if there is one",
                        storeName);
            }
            return;
        }
        byte[] header;
        try (InputStream in = Files.newInputStream(file)) {
            header = in.readNBytes(MAGIC.length);
        }
        if (header.length == 0) {
            if (wasJournalCreated) {
                throw JournalDamagedException.inDatabase(
                        storeName, "the file is empty, although it held a journal before", null);
            }
            return;
        }
        if (!Arrays.equals(header, MAGIC)) {
            throw JournalDamagedException.inDatabase(storeName, "the file is not an SQLite database", null);
        }
    }
}
