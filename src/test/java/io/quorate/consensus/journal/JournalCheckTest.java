package io.quorate.consensus.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.ActorSystem;
import akka.testkit.javadsl.TestKit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalCheckTest {

    @TempDir
    Path folder;

    private ActorSystem system;

    @BeforeEach
    void start() {
        system = SqliteJournalTest.storeAt(file()).start();
    }

    @AfterEach
    void stop() {
        TestKit.shutdownActorSystem(system);
    }

    private Path file() {
        return folder.resolve("log.db");
    }

    private void check() throws Exception {
        JournalCheck.run(system, "quorate.journal").toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    @Test
    void aWritableJournalPassesTheCheckAndKeepsItsEvents() throws Exception {
        JournalClient journal = new JournalClient(system);
        assertThat(journal.write("p", 1, "a")).containsExactly("ok 1");
        check();
        assertThat(journal.write("p", 2, "b")).containsExactly("ok 2");
        assertThat(journal.replay("p").payloads()).containsExactly("a", "b");
    }

    @Test
    void everyCheckWritesToTheDisk() throws Exception {
        Path writeAheadLog = Path.of(file() + "-wal");
        check();
        long sizeBefore = Files.size(writeAheadLog);
        check();
        assertThat(Files.size(writeAheadLog)).isGreaterThan(sizeBefore);
    }

    @Test
    void theCheckFailsIfTheOpenFileWasDeleted() throws Exception {
        check();
        Files.delete(file());
        assertThatThrownBy(this::check).hasMessageContaining("log.db was deleted or moved while in use");
    }

    @Test
    void anotherConnectionCanReadTheFileAfterACheck() throws IOException {
        assertThatCode(this::check).doesNotThrowAnyException();
        assertThat(SqliteJournalTest.storeAt(file()).query("SELECT MAX(version) FROM journal_schema_version"))
                .isEqualTo("1");
    }
}
