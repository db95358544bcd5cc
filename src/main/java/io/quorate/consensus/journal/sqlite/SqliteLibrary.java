package io.quorate.consensus.journal.sqlite;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteJDBCLoader;

/**
 * Makes the driver unpack its native library beside the database instead of in the temporary directory, and deletes the
 * library file as soon as it is loaded. The driver itself would delete the file only on a clean exit, so each killed
 * process would leave a megabyte behind. If the file cannot be deleted while it is in use, a later start deletes it.
 *
 * <p>An explicit {@code org.sqlite.tmpdir} takes precedence. If the database directory is mounted {@code noexec}, the
 * driver uses the temporary directory.
 */
final class SqliteLibrary {

    private static final Logger LOG = LoggerFactory.getLogger(SqliteLibrary.class);
    private static final String TMPDIR_PROPERTY = "org.sqlite.tmpdir";
    private static final String PREFIX = ".sqlite-library-";

    private static boolean loadAttempted;

    private SqliteLibrary() {}

    /** Loads the library, if this process has not done so yet. */
    static synchronized void load(Path parentDirectory) {
        removeStaleDirectories(parentDirectory);
        if (loadAttempted || System.getProperty(TMPDIR_PROPERTY) != null) {
            return;
        }
        loadAttempted = true;
        Path directory =
                parentDirectory.resolve(PREFIX + ProcessHandle.current().pid());
        try {
            Files.createDirectories(directory);
            System.setProperty(TMPDIR_PROPERTY, directory.toString());
            var _ = SQLiteJDBCLoader.initialize();
        } catch (Exception e) {
            LOG.info(
                    "The SQLite library cannot be loaded from {} ({}). Using the temporary directory",
                    directory,
                    e.toString());
        } finally {
            System.clearProperty(TMPDIR_PROPERTY);
            remove(directory);
        }
    }

    static void removeStaleDirectories(Path parentDirectory) {
        List<Path> staleDirectories = new ArrayList<>();
        try (DirectoryStream<Path> libraryDirectories = Files.newDirectoryStream(parentDirectory, PREFIX + "*")) {
            libraryDirectories.forEach(path -> {
                if (ownerPid(path).flatMap(ProcessHandle::of).isEmpty()) {
                    staleDirectories.add(path);
                }
            });
        } catch (IOException e) {
            LOG.debug("Failed to search for stale SQLite libraries [{}]", parentDirectory, e);
        }
        staleDirectories.forEach(SqliteLibrary::remove);
    }

    private static Optional<Long> ownerPid(Path path) {
        String pidText = String.valueOf(path.getFileName()).substring(PREFIX.length());
        return pidText.matches("[0-9]{1,18}") ? Optional.of(Long.parseLong(pidText)) : Optional.empty();
    }

    private static void remove(Path directory) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                Files.deleteIfExists(file);
            }
            Files.deleteIfExists(directory);
        } catch (IOException e) {
            LOG.debug("Failed to delete a stale SQLite library [{}]", directory, e);
        }
    }
}
