package io.quorate.app.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.consensus.journal.sqlite.BackupTable;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.service.backup.Backup;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Predicate;

/** Runs the {@code sqlite3} command-line shell as an operator would. */
public final class SqliteShell {

    private SqliteShell() {}

    public static String run(Path database, String command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder("sqlite3", database.toString(), ".timeout 30000", command)
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    /** Dumps a running node's database once the state in its backup table meets the condition. */
    public static String dumpWhen(Path database, Predicate<ReplicatedState> condition)
            throws IOException, InterruptedException {
        await().atMost(Duration.ofMinutes(1)).ignoreExceptions().until(() -> {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            new BackupTable(database).copyTo(bytes);
            return condition.test(
                    Backup.read(new ByteArrayInputStream(bytes.toByteArray())).state());
        });
        return run(database, ".dump");
    }

    /** Recreates the database file from the dump. */
    public static void load(String dump, Path database) throws IOException, InterruptedException {
        Files.createDirectories(database.getParent());
        Files.deleteIfExists(database);
        run(database, ".read " + Files.writeString(database.resolveSibling("dump.sql"), dump));
    }
}
