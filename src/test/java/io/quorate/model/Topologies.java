package io.quorate.model;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A text format for topologies, used in fixtures and in assertion messages.
 *
 * <pre>
 * * version=8.0.31 format=ROW            default keywords for all following lines
 * db1 primary timeout failing=2s         a root; the first root names the cluster
 * + db2 replica io-error gtid=1-900      replicates from db1
 *   + db3 stopped                        replicates from db2
 * + db4:3307 lag=60s dc=other            replicates from db1
 * # a comment
 * </pre>
 *
 * <p>A server replicates from the nearest line above that is indented less. The default port is 3306.
 * {@link TopologyKeywords} lists all keywords, and an unknown keyword is an error. By default, a server is a
 * healthy MySQL 8.0.31 with Oracle GTID and row-based logging. It was probed one second ago, and it is replicating if
 * it has a source.
 */
public final class Topologies {

    /** The current time that {@link #parse(String)} assumes. */
    public static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");

    private Topologies() {}

    /** Calls {@link #parse(String, Instant)} with {@link #NOW}. */
    public static Topology parse(String text) {
        return parse(text, NOW);
    }

    /** Parses the text. Durations such as {@code seen=3s} count back from {@code now}. */
    public static Topology parse(String text, Instant now) {
        List<TopologyServerSpec> specs = parseServerSpecs(text);
        Map<InstanceKey, TopologyServerSpec> specsByKey = new HashMap<>();
        for (TopologyServerSpec spec : specs) {
            if (specsByKey.put(spec.key, spec) != null) {
                throw new IllegalArgumentException(spec.key + " is listed twice");
            }
        }
        if (specs.isEmpty()) {
            throw new IllegalArgumentException("the topology text lists no server: " + text);
        }
        List<Observation> observations =
                specs.stream().map(s -> s.observation(specsByKey, now)).toList();
        String name = specs.stream()
                .filter(s -> s.definesClusterName)
                .findFirst()
                .orElse(specs.get(0))
                .key
                .toString();
        return Topology.of(
                name,
                observations,
                key -> specsByKey.containsKey(key) ? specsByKey.get(key).annotations(now) : Annotations.NONE);
    }

    /** Prints the topology in the format that {@link #parse(String, Instant)} reads, omitting defaults. */
    public static String print(Topology topology, Instant now) {
        return new TopologyPrinter(topology, now).print();
    }

    /** Parses a server name. The default port is 3306. */
    public static InstanceKey key(String name) {
        return InstanceKey.parse(name).orElseThrow(() -> new IllegalArgumentException("invalid server name: " + name));
    }

    /** Parses a duration such as {@code 500ms}, {@code 3s}, {@code 5m}, {@code 2h} or {@code 1d}. */
    public static Duration duration(String text) {
        return TopologyKeywords.parseDuration(text);
    }

    private static List<TopologyServerSpec> parseServerSpecs(String text) {
        List<TopologyServerSpec> specs = new ArrayList<>();
        List<String> commonKeywords = new ArrayList<>();
        Deque<IndentedServer> ancestors = new ArrayDeque<>();
        for (String line : text.lines().toList()) {
            String strippedLine = line.strip();
            if (strippedLine.isEmpty() || strippedLine.startsWith("#")) {
                continue;
            }
            if (strippedLine.startsWith("* ")) {
                commonKeywords.addAll(split(strippedLine.substring(2)));
                continue;
            }
            int indent = strippedLine.startsWith("+ ") ? line.indexOf('+') : -1;
            while (!ancestors.isEmpty() && ancestors.peek().indent() >= indent) {
                ancestors.pop();
            }
            TopologyServerSpec spec =
                    spec(strippedLine, commonKeywords, specs, ancestors.peek() == null ? null : ancestors.peek().spec);
            ancestors.push(new IndentedServer(indent, spec));
            specs.add(spec);
        }
        return specs;
    }

    private static TopologyServerSpec spec(
            String line,
            List<String> commonKeywords,
            List<TopologyServerSpec> earlierSpecs,
            @Nullable TopologyServerSpec source) {
        List<String> words = split(line.startsWith("+ ") ? line.substring(2) : line);
        TopologyServerSpec spec = new TopologyServerSpec(key(words.get(0)), earlierSpecs.size() + 1, source);
        commonKeywords.forEach(word -> TopologyKeywords.apply(word, spec));
        words.subList(1, words.size()).forEach(word -> TopologyKeywords.apply(word, spec));
        return spec;
    }

    private static List<String> split(String text) {
        return List.of(text.strip().split("\\s+"));
    }

    private record IndentedServer(int indent, TopologyServerSpec spec) {}
}
