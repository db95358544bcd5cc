package io.quorate.journal;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akka.testkit.javadsl.TestKit;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills a writing process with SIGKILL. No acknowledged write may be lost, and no atomic write may be torn. */
class SqliteCrashIT {

    private static final List<String> IDS = List.of("one", "two", "three");

    @TempDir
    Path folder;

    @Test
    void acknowledgedEventsSurviveThreeKills() throws Exception {
        long seed = TestSeed.get();
        Random random = new Random(seed);
        Path file = folder.resolve("crash.db");
        for (int round = 1; round <= 3; round++) {
            Map<String, Long> acknowledged = runAndKill(file, 20 + random.nextInt(500));
            assertThat(libraries()).isEmpty();
            check(file, acknowledged, "seed " + seed + ", round " + round);
        }
    }

    @Test
    void aSecondProcessIsRefusedWithTheNameOfTheFirst() throws Exception {
        Path file = folder.resolve("held.db");
        Process holder = start(file);
        try (BufferedReader lines = holder.inputReader(StandardCharsets.UTF_8)) {
            assertThat(lines.readLine()).isNotNull();
            ActorSystem system = SqliteJournalTest.storeAt(file).start();
            assertThat(new JournalClient(system).replay("one").failure())
                    .contains("in use by process " + holder.pid() + " on host ", file.toString());
            TestKit.shutdownActorSystem(system);
            assertThat(lines.readLine()).isNotNull();
        } finally {
            holder.destroyForcibly().waitFor();
        }
    }

    /** Finds copies of the driver's native library that the process left behind. */
    private List<Path> libraries() throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.toString().contains("sqlitejdbc")).toList();
        }
    }

    private Process start(Path file) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + folder,
                "-cp",
                System.getProperty("java.class.path"),
                CrashingWriter.class.getName(),
                file.toString()));
        command.addAll(IDS);
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    /** Returns the highest acknowledged sequence number for each persistence id. */
    private Map<String, Long> runAndKill(Path file, int acknowledgements) throws Exception {
        Process writer = start(file);
        Map<String, Long> acknowledged = new HashMap<>();
        int seen = 0;
        try (BufferedReader lines = writer.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                String[] words = line.split(" ", 2);
                if (words.length == 2 && IDS.contains(words[0])) {
                    acknowledged.merge(words[0], Long.parseLong(words[1]), Math::max);
                    seen++;
                }
                if (seen == acknowledgements) {
                    // Sends SIGKILL without closing the pipe, so that the remaining output is still read.
                    writer.toHandle().destroyForcibly();
                }
            }
        }
        assertThat(writer.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(seen).isGreaterThanOrEqualTo(acknowledgements);
        return acknowledged;
    }

    private static void check(Path file, Map<String, Long> acknowledged, String description) {
        ActorSystem system = SqliteJournalTest.storeAt(file).start();
        JournalClient journal = new JournalClient(system);
        acknowledged.forEach((id, highest) -> {
            JournalClient.Replay replay = journal.replay(id);
            assertThat(replay.failure()).as(description).isEmpty();
            assertThat(replay.highest()).as(description).isGreaterThanOrEqualTo(highest);
            assertThat(replay.highest() % CrashingWriter.EVENTS_PER_WRITE)
                    .as("no atomic write is partially stored, " + description)
                    .isZero();
            assertThat(replay.payloads())
                    .as(description)
                    .isEqualTo(LongStream.rangeClosed(1, replay.highest())
                            .mapToObj(nr -> id + " " + nr)
                            .toList());
        });
        TestKit.shutdownActorSystem(system);
    }
}
