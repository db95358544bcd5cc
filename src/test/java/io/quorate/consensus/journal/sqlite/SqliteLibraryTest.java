package io.quorate.consensus.journal.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SqliteLibraryTest {

    @TempDir
    Path folder;

    @Test
    void removesOnlyTheDirectoriesOfDeadProcesses() throws IOException {
        Path deadProcessDirectory = createLibraryDirectory(".sqlite-library-" + Long.MAX_VALUE / 100);
        Path liveProcessDirectory = createLibraryDirectory(
                ".sqlite-library-" + ProcessHandle.current().pid());
        Path unrelatedDirectory = Files.createDirectory(folder.resolve("sqlite-library-1"));
        SqliteLibrary.removeStaleDirectories(folder);
        assertThat(deadProcessDirectory).doesNotExist();
        assertThat(liveProcessDirectory).isNotEmptyDirectory();
        assertThat(unrelatedDirectory).exists();
    }

    @Test
    void ignoresAMissingFolder() {
        SqliteLibrary.removeStaleDirectories(folder.resolve("none"));
        assertThat(folder).isEmptyDirectory();
    }

    private Path createLibraryDirectory(String name) throws IOException {
        Path directory = Files.createDirectory(folder.resolve(name));
        Files.createFile(directory.resolve("libsqlitejdbc.so"));
        return directory;
    }
}
