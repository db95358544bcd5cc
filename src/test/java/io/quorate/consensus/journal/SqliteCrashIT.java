package io.quorate.consensus.journal;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akka.testkit.javadsl.TestKit;
import io.quorate.Rotation;
import io.quorate.TestSeed;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills a writing process with SIGKILL. No acknowledged write may be lost, and no atomic write may be torn. */
@Tag(Rotation.TAG)
class SqliteCrashIT {

    private static final List<String> PERSISTENCE_IDS = List.of("one", "two", "three");

    @TempDir
    Path folder;

    @Test
    void acknowledgedEventsSurviveThreeKills() throws Exception {
        long seed = TestSeed.get();
        Random random = new Random(seed);
        Path file = folder.resolve("crash.db");
        for (int round = 1; round <= 3; round++) {
            Map<String, Long> highestAcknowledgedById = runAndKill(file, 20 + random.nextInt(500));
            assertThat(leftoverNativeLibraries()).isEmpty();
            assertAcknowledgedEventsSurvived(file, highestAcknowledgedById, "seed " + seed + ", round " + round);
        }
    }

    @Test
    void aSecondProcessIsRefusedWithTheNameOfTheFirst() throws Exception {
        Path file = folder.resolve("held.db");
        Process firstProcess = startWriter(file);
        try (BufferedReader processOutput = firstProcess.inputReader(StandardCharsets.UTF_8)) {
            assertThat(processOutput.readLine()).isNotNull();
            ActorSystem system = SqliteJournalTest.storeAt(file).start();
            assertThat(new JournalClient(system).replay("one").failure())
                    .contains("in use by process " + firstProcess.pid() + " on host ", file.toString());
            TestKit.shutdownActorSystem(system);
            assertThat(processOutput.readLine()).isNotNull();
        } finally {
            firstProcess.destroyForcibly().waitFor();
        }
    }

    /** Finds copies of the driver's native library that the process left behind. */
    private List<Path> leftoverNativeLibraries() throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.toString().contains("sqlitejdbc")).toList();
        }
    }

    private Process startWriter(Path file) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + folder,
                "-cp",
                System.getProperty("java.class.path"),
                CrashingWriter.class.getName(),
                file.toString()));
        command.addAll(PERSISTENCE_IDS);
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    /** Returns the highest acknowledged sequence number for each persistence id. */
    private Map<String, Long> runAndKill(Path file, int acknowledgementsBeforeKill) throws Exception {
        Process writer = startWriter(file);
        Map<String, Long> highestAcknowledgedById = new HashMap<>();
        int acknowledgementCount = 0;
        try (BufferedReader processOutput = writer.inputReader(StandardCharsets.UTF_8)) {
            for (String line = processOutput.readLine(); line != null; line = processOutput.readLine()) {
                String[] words = line.split(" ", 2);
                if (words.length == 2 && PERSISTENCE_IDS.contains(words[0])) {
                    highestAcknowledgedById.merge(words[0], Long.parseLong(words[1]), Math::max);
                    acknowledgementCount++;
                }
                if (acknowledgementCount == acknowledgementsBeforeKill) {
                    // Sends SIGKILL without closing the pipe, so that the remaining output is still read.
                    writer.toHandle().destroyForcibly();
                }
            }
        }
        assertThat(writer.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(acknowledgementCount).isGreaterThanOrEqualTo(acknowledgementsBeforeKill);
        return highestAcknowledgedById;
    }

    private static void assertAcknowledgedEventsSurvived(
            Path file, Map<String, Long> highestAcknowledgedById, String description) {
        ActorSystem system = SqliteJournalTest.storeAt(file).start();
        JournalClient journal = new JournalClient(system);
        highestAcknowledgedById.forEach((id, highestAcknowledged) -> {
            JournalClient.Replay replay = journal.replay(id);
            assertThat(replay.failure()).as(description).isEmpty();
            assertThat(replay.highestSequenceNr()).as(description).isGreaterThanOrEqualTo(highestAcknowledged);
            assertThat(replay.highestSequenceNr() % CrashingWriter.EVENTS_PER_WRITE)
                    .as("no atomic write is partially stored, " + description)
                    .isZero();
            assertThat(replay.payloads())
                    .as(description)
                    .isEqualTo(LongStream.rangeClosed(1, replay.highestSequenceNr())
                            .mapToObj(sequenceNr -> id + " " + sequenceNr)
                            .toList());
        });
        TestKit.shutdownActorSystem(system);
    }
}
