package io.quorate.app.log;

import io.quorate.consensus.journal.sqlite.BackupTable;
import io.quorate.service.api.v2.RestoreDocument;
import io.quorate.service.backup.Backup;
import io.quorate.service.backup.Restore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a backup of the replicated state in {@code SQLite3DataFile}, so that a dump of that file contains the state. If
 * an operator loads such a dump into the file, this class restores the backup from it.
 *
 * <p>A marker file beside the journal holds the version (journal ID and time) of the last backup that this node wrote.
 * The marker distinguishes a loaded dump from the node's own backup. Not thread-safe.
 */
final class DataFileBackup implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(DataFileBackup.class);

    private final Path file;
    private final Path markerFile;
    private final boolean isRaft;
    private final BackupTable table;
    private Optional<BackupTable.Version> lastWrittenVersion;
    private boolean isRestoring;

    /** Call before the journal is opened. */
    DataFileBackup(Path file, Path journal, boolean isRaft) {
        this.file = file;
        this.markerFile = Path.of(journal + ".backup-id");
        this.isRaft = isRaft;
        this.table = new BackupTable(file);
        this.lastWrittenVersion = readMarker(journal);
    }

    private Optional<BackupTable.Version> readMarker(Path journal) {
        try {
            if (Files.notExists(journal)) {
                Files.deleteIfExists(markerFile);
            }
            List<String> lines = Files.readAllLines(markerFile);
            return Optional.of(
                    new BackupTable.Version(UUID.fromString(lines.get(0)).toString(), Long.parseLong(lines.get(1))));
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException missingOrCorrupt) {
            // Without a marker, a backup is restored only into an empty store.
            return Optional.empty();
        }
    }

    private void writeMarker(BackupTable.Version version) throws IOException {
        // Sync the marker only when the journal ID changes. After a power failure, an outdated time in the marker is
        // harmless, but an outdated ID would make the node's own backup look like a loaded dump and cause a restore.
        boolean isNewId = lastWrittenVersion
                .filter(lastVersion -> lastVersion.journalId().equals(version.journalId()))
                .isEmpty();
        Files.writeString(
                markerFile,
                version.journalId() + "\n" + version.takenAtMillis() + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                isNewId ? StandardOpenOption.SYNC : StandardOpenOption.WRITE);
        lastWrittenVersion = Optional.of(version);
    }

    /**
     * Restores the replicated state from the backup that the data file holds. A backup that this node wrote is never
     * restored. Any other backup is restored if the store is empty, or if this is a single node whose data file was
     * replaced. Call only after the replicated log has caught up.
     *
     * @return whether the backup in the file may now be overwritten
     */
    boolean restoreIfNeeded(Restore restore) throws SQLException, IOException {
        Optional<BackupTable.Version> storedVersion = table.version();
        if (storedVersion.isEmpty() || wasWrittenByThisNode(storedVersion.get())) {
            return true;
        }
        boolean isStoreEmpty = restore.isStoreEmpty();
        boolean isDataFileReplaced = !isRaft && lastWrittenVersion.isPresent();
        if (!isStoreEmpty && !isDataFileReplaced && !isRestoring) {
            if (lastWrittenVersion.isEmpty()) {
                Path copy = createBackupFile(".unused-");
                try (OutputStream out = Files.newOutputStream(copy)) {
                    table.copyTo(out);
                }
                LOG.info(
                        "The backup in {} is not restored, because the store is not empty; it is saved as {}",
                        file,
                        copy);
            }
            return true;
        }
        if (!isRestoring && !restore.log().leadership().isLeader()) {
            return false;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        table.copyTo(bytes);
        Backup backup = Backup.read(new ByteArrayInputStream(bytes.toByteArray()));
        if (!isRestoring) {
            beginRestore(restore, isStoreEmpty);
        }
        RestoreDocument report = restore.run(backup, isDataFileReplaced && !isStoreEmpty);
        // Mark the restored backup as this node's own, so that the next start does not restore it again, even if the
        // data file turns out to be unwritable.
        writeMarker(storedVersion.get());
        LOG.warn(
                "Restored the backup taken at {} from {}: wrote {}, removed {}",
                report.takenAt(),
                file,
                report.restored(),
                report.removed());
        report.warnings().forEach(warning -> LOG.warn("{}", warning));
        return true;
    }

    private void beginRestore(Restore restore, boolean isStoreEmpty) throws IOException {
        if (!isStoreEmpty) {
            Path copy = createBackupFile(".before-restore-");
            Backup.of(restore.log().state(), restore.clock().instant())
                    .writeTo(Files.newOutputStream(copy, StandardOpenOption.SYNC));
            LOG.warn("{} was replaced; the previous state is saved as {}", file, copy);
        }
        // Write a marker that matches no backup. If a single node crashes during the restore, it then treats the data
        // file as replaced and repeats the restore.
        writeMarker(new BackupTable.Version(UUID.randomUUID().toString(), 0));
        isRestoring = true;
    }

    private boolean wasWrittenByThisNode(BackupTable.Version storedVersion) {
        return lastWrittenVersion
                .filter(lastVersion -> lastVersion.journalId().equals(storedVersion.journalId())
                        && lastVersion.takenAtMillis() <= storedVersion.takenAtMillis())
                .isPresent();
    }

    private Path createBackupFile(String infix) throws IOException {
        return Files.createTempFile(Objects.requireNonNull(file.getParent()), file.getFileName() + infix, ".backup");
    }

    /** Writes the backup to the data file. Returns the size of the state in bytes, before compression. */
    int write(Backup backup) throws SQLException, IOException {
        long now = backup.takenAt().toEpochMilli();
        // After a restore, use a new journal ID. Otherwise a later dump from the same origin would be mistaken for this
        // node's own backup.
        BackupTable.Version nextVersion = lastWrittenVersion
                .filter(lastVersion -> !isRestoring)
                .map(lastVersion -> new BackupTable.Version(
                        lastVersion.journalId(), Math.max(lastVersion.takenAtMillis() + 1, now)))
                .orElseGet(() -> new BackupTable.Version(UUID.randomUUID().toString(), now));
        int size = table.write(nextVersion, backup::writeTo);
        writeMarker(nextVersion);
        isRestoring = false;
        return size;
    }

    @Override
    public void close() throws SQLException {
        table.close();
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
