package io.quorate.setup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The files that one command writes to a {@link SetupFolder}. They are collected first, so that invalid input changes
 * nothing. Only the owner can read the files, and a replaced file is kept in a backup folder.
 */
public final class FileChanges {

    private static final FileAttribute<?> PRIVATE_FOLDER =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    private final SetupFolder folder;
    private final Map<Path, byte[]> contents = new LinkedHashMap<>();

    /** @param backup holds the earlier content of the replaced files; empty if there are none */
    public record Result(List<Path> created, List<Path> replaced, Optional<Path> backup) {

        /** Names each replaced file, and the backup. */
        public List<String> replacementNotice() {
            List<String> lines = new ArrayList<>();
            replaced.forEach(file -> lines.add("Replaced " + file));
            backup.ifPresent(path -> lines.add("The earlier files are in " + path));
            return lines;
        }
    }

    public FileChanges(SetupFolder folder) {
        this.folder = folder;
    }

    public void put(Path file, String text) {
        put(file, text.getBytes(StandardCharsets.UTF_8));
    }

    void put(Path file, byte[] content) {
        contents.put(file, content);
    }

    public Result write() throws IOException {
        List<Path> created = new ArrayList<>();
        List<Path> replaced = new ArrayList<>();
        for (Map.Entry<Path, byte[]> file : contents.entrySet()) {
            if (!Files.exists(file.getKey())) {
                created.add(file.getKey());
            } else if (!Arrays.equals(Files.readAllBytes(file.getKey()), file.getValue())) {
                replaced.add(file.getKey());
            }
        }
        Optional<Path> backup = replaced.isEmpty() ? Optional.empty() : Optional.of(backUp(replaced));
        for (Map.Entry<Path, byte[]> file : contents.entrySet()) {
            if (created.contains(file.getKey()) || replaced.contains(file.getKey())) {
                writeAtomically(file.getKey(), file.getValue());
            }
        }
        return new Result(created, replaced, backup);
    }

    private Path backUp(List<Path> files) throws IOException {
        int number = 1;
        while (Files.exists(folder.backups().resolve(Integer.toString(number)))) {
            number++;
        }
        Path backup = folder.backups().resolve(Integer.toString(number));
        for (Path file : files) {
            writeAtomically(backup.resolve(folder.root().relativize(file)), Files.readAllBytes(file));
        }
        return backup;
    }

    private static void writeAtomically(Path file, byte[] content) throws IOException {
        Path parent = Objects.requireNonNull(file.toAbsolutePath().getParent());
        Files.createDirectories(parent, PRIVATE_FOLDER);
        // A temporary file is private from the moment it exists.
        Path temporary = Files.createTempFile(parent, ".", ".tmp");
        try {
            Files.write(temporary, content, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }
}
