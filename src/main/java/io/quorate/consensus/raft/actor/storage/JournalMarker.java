package io.quorate.consensus.raft.actor.storage;

import io.quorate.consensus.raft.core.membership.Incarnation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A small file outside the database that records the journal's incarnation (storage identity) and how far the journal
 * has advanced. A journal that is behind its marker was restored from a backup, and may have lost votes and
 * acknowledged entries.
 *
 * @param lastIndex an index that the journal is known to have reached
 */
record JournalMarker(Incarnation incarnation, long lastIndex) {

    /** Empty if the file does not exist. Throws if it cannot be read. */
    static Optional<JournalMarker> read(Path file) {
        try {
            if (!Files.exists(file)) {
                return Optional.empty();
            }
            List<String> lines = Files.readAllLines(file);
            return Optional.of(
                    new JournalMarker(new Incarnation(UUID.fromString(lines.get(0))), Long.parseLong(lines.get(1))));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file + ": " + e.getMessage(), e);
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new IllegalStateException(file + " is damaged. If this node's journal was never restored from a"
                    + " backup, delete that file. Otherwise delete the journal as well;"
                    + " the other nodes will rebuild it");
        }
    }

    /** Syncs a temporary file and renames it, so that the marker is never partly written. */
    void write(Path file) {
        Path temporaryFile = file.resolveSibling(file.getFileName() + ".new");
        String text = incarnation.id() + "\n" + lastIndex + "\n";
        createDirectory(file);
        try (FileChannel channel = FileChannel.open(
                temporaryFile,
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
            channel.force(true);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + temporaryFile + ": " + e.getMessage(), e);
        }
        try {
            Files.move(temporaryFile, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file + ": " + e.getMessage(), e);
        }
    }

    /** Creates the marker's directory, which may not exist yet if the journal is in a remote database. */
    private static void createDirectory(Path file) {
        Path folder = file.toAbsolutePath().getParent();
        try {
            if (folder != null) {
                Files.createDirectories(folder);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create " + folder + ": " + e.getMessage(), e);
        }
    }
}
