package io.quorate.control.diagnose.analysis;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.regex.UserPattern;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.WriteCheckResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A scenario file: a topology in text form and the expected output, such as its diagnoses. A "near miss" is a
 * scenario that differs from another, its base scenario, by one line. It must not produce the diagnosis code that the
 * base scenario demonstrates.
 *
 * <pre>
 * # Description of the scenario.
 * shows DeadMaster                    (in a near miss: near DeadMaster of dead-primary.txt)
 * settings window=5s                  (optional)
 * --- 2s earlier                      (optional: an earlier snapshot)
 * db1
 * + db2
 * ---
 * db1 primary refused
 * + db2 io-error
 * ---
 * db1 DeadMaster: act
 *   says 1 lost the connection
 * </pre>
 *
 * <p>The last section is the expected output. In this example, db1 must have an actionable DeadMaster diagnosis, and
 * the reason for acting must contain the text after {@code says}.
 */
public record Scenario(
        String name,
        String demonstratedCode,
        String nearMissCode,
        String baseScenario,
        List<String> settings,
        List<Snapshot> snapshots,
        List<String> expectedLines) {

    private static final String SECTION_SEPARATOR = "---\n";

    static final Path FOLDER = Path.of("src/test/resources/scenarios/analysis");

    /** A topology that was observed {@code age} before the analysis. */
    public record Snapshot(Duration age, String topologyText) {}

    /** Reads the scenarios in the folder, sorted by file name. */
    public static List<Scenario> readAll(Path folder) {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(".txt"))
                    .sorted()
                    .map(Scenario::read)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Scenario read(Path file) {
        try {
            return parse(file.getFileName().toString(), Files.readAllLines(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Scenario parse(String name, List<String> lines) {
        List<List<String>> sections = new ArrayList<>(List.of(new ArrayList<>()));
        List<Duration> snapshotAges = new ArrayList<>();
        for (String line : lines) {
            if (line.startsWith("---")) {
                String ageText = line.substring(3).replace("earlier", "").strip();
                snapshotAges.add(ageText.isEmpty() ? Duration.ZERO : Topologies.duration(ageText));
                sections.add(new ArrayList<>());
            } else {
                sections.get(sections.size() - 1).add(line);
            }
        }
        if (sections.size() < 3) {
            throw new IllegalArgumentException(
                    name + ": expected a header, a topology and the expected output, separated by --- lines");
        }
        List<Snapshot> snapshots = new ArrayList<>();
        for (int i = 1; i < sections.size() - 1; i++) {
            snapshots.add(new Snapshot(snapshotAges.get(i - 1), String.join("\n", sections.get(i))));
        }
        List<String> header = sections.get(0);
        String[] nearMissWords = headerValue(header, "near ").orElse("").split(" of ");
        return new Scenario(
                name,
                headerValue(header, "shows ").orElse(""),
                nearMissWords[0],
                nearMissWords.length > 1 ? nearMissWords[1] : "",
                headerValue(header, "settings ")
                        .map(value -> List.of(value.split(" ")))
                        .orElse(List.of()),
                snapshots,
                sections.get(sections.size() - 1).stream()
                        .filter(line -> !line.isBlank())
                        .toList());
    }

    private static Optional<String> headerValue(List<String> header, String prefix) {
        return header.stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()).strip())
                .findFirst();
    }

    /** The settings and topology lines, by which a near miss is compared with its base scenario. */
    List<String> inputLines() {
        List<String> lines = new ArrayList<>(settings);
        snapshots.forEach(snapshot -> {
            lines.add("--- " + snapshot.age());
            snapshot.topologyText().lines().forEach(lines::add);
        });
        return lines;
    }

    public Topology topology() {
        return Topologies.parse(snapshots.get(snapshots.size() - 1).topologyText(), Topologies.NOW);
    }

    public List<Diagnosis> diagnose() {
        Instant nodeStartTime = setting("started=")
                .map(value -> Topologies.NOW.minus(Topologies.duration(value)))
                .orElse(Instant.EPOCH);
        AnalysisMemory memory = AnalysisMemory.startingAt(nodeStartTime);
        for (Snapshot snapshot : snapshots) {
            memory =
                    memory.updatedWith(Topologies.parse(snapshot.topologyText(), Topologies.NOW.minus(snapshot.age())));
        }
        if (settings.contains("reconnects-failed")) {
            for (Member replica : topology().members()) {
                Optional<InstanceKey> source = replica.observation().upstream();
                if (source.isPresent() && IoState.of(replica.instance().orElseThrow()) == IoState.LOST_CONNECTION) {
                    Instant probeTime = replica.observation().lastSeen().orElseThrow();
                    memory = memory.updatedWith(new ForcedReconnect(
                            replica.key(), source.get(), probeTime, probeTime, ForcedReconnect.Result.FAILED));
                }
            }
        }
        return Analyzer.analyze(topology(), analysisSettings(), withFailedWriteProbes(memory), Topologies.NOW);
    }

    /** Adds failed write probes of the primary. A setting such as {@code failed-writes=2} gives their number. */
    private AnalysisMemory withFailedWriteProbes(AnalysisMemory memory) {
        InstanceKey primary = topology().primary().orElseThrow().key();
        AnalysisMemory updatedMemory = memory;
        for (int i = setting("failed-writes=").map(Integer::valueOf).orElse(0); i > 0; i--) {
            Instant startedAt = Topologies.NOW.minusSeconds(5L * i);
            updatedMemory = updatedMemory.updatedWith(
                    settings.contains("global-read-lock")
                            ? new WriteCheckResult(
                                    primary, startedAt, WriteCheckResult.Result.FAILED, "Waiting for global read lock")
                            : new WriteCheckResult(
                                    primary,
                                    startedAt,
                                    WriteCheckResult.Result.CANNOT_WRITE,
                                    "Waiting for disk space"));
            String topologyText = snapshots.get(snapshots.size() - 1).topologyText();
            updatedMemory = updatedMemory.updatedWith(Topologies.parse(topologyText, startedAt.plusSeconds(5)));
        }
        return updatedMemory;
    }

    public AnalysisSettings analysisSettings() {
        AnalysisSettings defaults = AnalysisSettings.DEFAULT;
        return new AnalysisSettings(
                defaults.pollPeriod(),
                defaults.maxProbeDuration(),
                defaults.reasonableLag(),
                defaults.semiSyncLockThreshold(),
                settings.contains("exact-semi-sync"),
                settings.contains("recover-non-writable"),
                settings.contains("replace-unable-to-write"),
                setting("refusal-timeout=").map(Topologies::duration).orElse(defaults.refusalTimeout()),
                !settings.contains("analyze-healthy-leaves"),
                setting("ignore=")
                        .map(value -> List.of(UserPattern.compile(value)))
                        .orElse(List.of()),
                confirmation(),
                defaults.hungAfter(),
                defaults.stuckAfter(),
                defaults.reconnectTimeout());
    }

    private Confirmation confirmation() {
        Confirmation defaults = Confirmation.DEFAULT;
        return new Confirmation(
                setting("attempts=").map(Integer::valueOf).orElse(defaults.attempts()),
                setting("window=").map(Topologies::duration).orElse(defaults.window()),
                setting("confirming-replicas=").map(Integer::valueOf).orElse(defaults.replicas()),
                setting("stall=").map(Topologies::duration).orElse(defaults.stallTimeout()),
                false,
                defaults.durability());
    }

    /** Returns the rest of the first setting that starts with the prefix. */
    public Optional<String> setting(String prefix) {
        return settings.stream()
                .filter(value -> value.startsWith(prefix))
                .map(value -> value.substring(prefix.length()))
                .findFirst();
    }

    /**
     * Asserts that the output equals the last section of the scenario file. With {@code -Dquorate.write-docs=true},
     * overwrites that section instead.
     *
     * @param folder the folder that contains the file
     * @param actualLines the output, from which {@code :3306} is removed before the comparison
     */
    public void assertOutput(Path folder, List<String> actualLines) throws IOException {
        String actual = String.join("\n", actualLines).replace(":3306", "") + "\n";
        if (Boolean.getBoolean("quorate.write-docs")) {
            Path file = folder.resolve(name);
            String text = Files.readString(file);
            Files.writeString(
                    file, text.substring(0, text.lastIndexOf(SECTION_SEPARATOR) + SECTION_SEPARATOR.length()) + actual);
            return;
        }
        assertThat(actual).isEqualTo(String.join("\n", expectedLines) + "\n");
    }

    @Override
    public String toString() {
        return name;
    }
}
