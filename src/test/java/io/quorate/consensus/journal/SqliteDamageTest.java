package io.quorate.consensus.journal;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akka.testkit.javadsl.TestKit;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.TestSeed;
import io.quorate.consensus.journal.sqlite.SqliteFile;
import io.quorate.consensus.journal.sqlite.SqliteStore;
import io.quorate.consensus.journal.store.EventRow;
import io.quorate.consensus.journal.store.StoreSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Damages the SQLite file in various ways, and checks the error messages. */
class SqliteDamageTest {

    private static final int EVENT_COUNT = 300;

    @TempDir
    Path folder;

    private Path file;
    private TestStore store;

    @BeforeEach
    void createStore() {
        file = folder.resolve("node.db");
        store = SqliteJournalTest.storeAt(file);
    }

    /** Writes about 150 pages and closes the database cleanly, so that no data is left in the write-ahead log. */
    private void writeEvents() {
        ActorSystem system = store.start();
        byte[][] payloads = new byte[EVENT_COUNT][1500];
        for (int sequenceNr = 1; sequenceNr <= EVENT_COUNT; sequenceNr++) {
            Arrays.fill(payloads[sequenceNr - 1], (byte) sequenceNr);
        }
        // One batch, because each transaction waits for the disk.
        new JournalClient(system).write("p", 1, (Object[]) payloads);
        TestKit.shutdownActorSystem(system);
    }

    private JournalClient.Replay replay(String settings) {
        ActorSystem system = store.start(settings);
        JournalClient.Replay replay = new JournalClient(system).replay("p");
        TestKit.shutdownActorSystem(system);
        return replay;
    }

    private JournalClient.Replay replay() {
        return replay("");
    }

    @Test
    void aFileThatIsNotADatabaseIsRefusedAndNamedInTheError() throws IOException {
        Files.writeString(file, "Dear diary, today I was mistaken for a database.");
        assertThat(replay().failure()).contains("damaged", file.toString(), "not an SQLite database", "backup");
        assertThat(Files.readString(file)).startsWith("Dear diary");
    }

    @Test
    void anEmptiedFileIsReportedAsDamaged() throws IOException {
        writeEvents();
        Files.write(file, new byte[0]);
        assertThat(replay().failure()).contains("damaged", file.toString(), "empty", "peers");
    }

    @Test
    void aDeletedFileIsRecreatedAndLoggedAsMissing() throws IOException {
        Logger logger = (Logger) LoggerFactory.getLogger(SqliteFile.class);
        ListAppender<ILoggingEvent> logAppender = new ListAppender<>();
        logAppender.start();
        logger.addAppender(logAppender);
        writeEvents();
        assertThat(logAppender.list).isEmpty();
        Files.delete(file);
        JournalClient.Replay replay = replay();
        assertThat(replay.failure()).isEmpty();
        assertThat(replay.highestSequenceNr()).isZero();
        assertThat(logAppender.list).singleElement().asString().contains(file.toString(), "is missing");
        logger.detachAppender(logAppender);
    }

    @Test
    void aTruncatedFileIsReported() throws IOException {
        writeEvents();
        long size = Files.size(file);
        for (long truncatedSize : List.of(100L, 4096L, size / 3, size / 2, size - 4096, size - 1)) {
            byte[] originalBytes = Files.readAllBytes(file);
            Files.write(file, Arrays.copyOf(originalBytes, (int) truncatedSize));
            assertThat(replay().failure())
                    .as("file truncated to %d of %d bytes", truncatedSize, size)
                    .contains("damaged", file.toString());
            Files.write(file, originalBytes);
        }
        assertThat(replay().events()).hasSize(EVENT_COUNT);
    }

    @Test
    void aTruncatedFileIsReportedOnReadIfTheStartupCheckIsSkipped() throws IOException {
        writeEvents();
        byte[] originalBytes = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(originalBytes, originalBytes.length / 2));
        assertThat(replay("quorate.journal.store.sqlite.quick-check-up-to = 0").failure())
                .contains("damaged", file.toString());
    }

    @Test
    void aCorruptByteNeverReachesAReplayedEvent() throws IOException {
        writeEvents();
        byte[] originalBytes = Files.readAllBytes(file);
        long seed = TestSeed.get();
        Random random = new Random(seed);
        int reportedFailures = 0;
        for (int round = 0; round < 40; round++) {
            int position = random.nextInt(originalBytes.length);
            corruptByteAt(position);
            String description = "seed " + seed + ", byte " + position;
            List<EventRow> rows = new ArrayList<>();
            String failure = replayWithoutActors(rows);
            if (failure.isEmpty()) {
                assertThat(rows).as(description).hasSize(EVENT_COUNT);
            } else {
                assertThat(failure).as(description).contains(file.toString());
                reportedFailures++;
            }
            rows.forEach(row -> assertThat(row.event().bytes())
                    .as(description)
                    .hasSize(1500)
                    .containsOnly((byte) row.sequenceNr()));
            Files.write(file, originalBytes);
            Files.deleteIfExists(folder.resolve("node.db-wal"));
            Files.deleteIfExists(folder.resolve("node.db-shm"));
        }
        assertThat(reportedFailures).as("seed " + seed).isGreaterThan(5);
    }

    /** Returns the failure message, or an empty string on success. */
    private String replayWithoutActors(List<EventRow> rows) {
        StoreSettings settings = StoreSettings.from(store.config("quorate.journal.store.sqlite.quick-check-up-to = 0")
                .getConfig("quorate.journal.store"));
        AsyncStore asyncStore = new AsyncStore(new SqliteStore(settings), settings, Runnable::run, Runnable::run);
        try {
            long highestSequenceNr =
                    asyncStore.highestNr("p").toCompletableFuture().join();
            asyncStore
                    .replay("p", 1, highestSequenceNr, Long.MAX_VALUE, rows::add)
                    .toCompletableFuture()
                    .join();
            return "";
        } catch (CompletionException e) {
            return String.valueOf(e.getMessage());
        } finally {
            asyncStore.close().toCompletableFuture().join();
        }
    }

    private void corruptByteAt(int position) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer byteBuffer = ByteBuffer.allocate(1);
            channel.read(byteBuffer, position);
            byteBuffer.put(0, (byte) (byteBuffer.get(0) ^ 0x55)).rewind();
            channel.write(byteBuffer, position);
        }
    }

    @Test
    void theErrorNamesTheFileIfItsDirectoryCannotBeCreated() throws IOException {
        Path regularFile = folder.resolve("file");
        Files.writeString(regularFile, "in the way");
        store = SqliteJournalTest.storeAt(regularFile.resolve("node.db"));
        assertThat(replay().failure())
                .contains("Cannot open", regularFile.resolve("node.db").toString());
    }

    @Test
    void onlyTheOwnerMayReadTheFiles() throws IOException {
        writeEvents();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    void theFileKeepsItsSizeAfterAModerateDeletion() throws IOException {
        writeEvents();
        long sizeBefore = Files.size(file);
        ActorSystem system = store.start();
        JournalClient journal = new JournalClient(system);
        journal.deleteTo("p", EVENT_COUNT * 2 / 3);
        long walSize = Files.size(folder.resolve("node.db-wal"));
        journal.write("p", EVENT_COUNT + 1, "one more");
        assertThat(Files.size(folder.resolve("node.db-wal"))).isGreaterThanOrEqualTo(walSize);
        TestKit.shutdownActorSystem(system);
        assertThat(Files.size(file)).isEqualTo(sizeBefore);
        assertThat(replay().events()).hasSize(EVENT_COUNT / 3 + 1);
    }

    @Test
    void theFileShrinksAfterALargeDeletion() throws IOException {
        writeEvents();
        long sizeBefore = Files.size(file);
        ActorSystem system = store.start();
        new JournalClient(system).deleteTo("p", EVENT_COUNT - 10);
        TestKit.shutdownActorSystem(system);
        assertThat(Files.size(file)).isLessThan(sizeBefore / 4);
    }
}
