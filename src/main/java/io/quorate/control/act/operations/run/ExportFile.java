package io.quorate.control.act.operations.run;

import io.quorate.model.InstanceKey;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A new file that only this node's user can read. It gets its name when it is on disk, and is deleted otherwise. */
final class ExportFile implements Closeable {

    private static final String UNFINISHED = ".tmp";

    private final Path directory;
    private final Path path;
    private final FileChannel channel;

    ExportFile(Path directory, InstanceKey server) throws IOException {
        this.directory = directory;
        createDurably(directory.toAbsolutePath());
        path = Files.createTempFile(directory, server.toString().replaceAll("[^\\w.-]", "_") + "-", UNFINISHED);
        channel = FileChannel.open(path, StandardOpenOption.WRITE);
    }

    private static void createDurably(Path directory) throws IOException {
        Path parent = directory.getParent();
        if (parent != null && !Files.isDirectory(directory)) {
            createDurably(parent);
            Files.createDirectories(directory);
            sync(parent);
        }
    }

    FileChannel channel() {
        return channel;
    }

    Path publish(String suffix) throws IOException {
        channel.force(true);
        String name = path.getFileName().toString();
        Path published =
                Files.move(path, directory.resolve(name.substring(0, name.length() - UNFINISHED.length()) + suffix));
        sync(directory);
        return published;
    }

    private static void sync(Path directory) throws IOException {
        try (FileChannel entries = FileChannel.open(directory, StandardOpenOption.READ)) {
            entries.force(true);
        }
    }

    @Override
    public void close() throws IOException {
        try (channel) {
            Files.deleteIfExists(path);
        }
    }
}
