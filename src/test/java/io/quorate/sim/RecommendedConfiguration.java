package io.quorate.sim;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.quorate.config.keys.Catalogue;
import io.quorate.config.keys.Key;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** The settings of {@code conf/quorate-recommended.conf.json}, without those of the parts that are simulated. */
public final class RecommendedConfiguration {

    private static final String SIMULATED_PARTS =
            "ListenAddress|AuthenticationMethod|HTTPAuth.*|UseSSL|SSL.*|Raft.*|BackendDB|SQLite3.*|ErrantTransactionsDirectory|MySQLTopology.*";

    private static final Map<String, Object> VALUES = read(Path.of(System.getProperty("quorate.home", ".")));

    private RecommendedConfiguration() {}

    /** The sample for a user who lets commits continue without a replica. */
    public static Map<String, Object> values() {
        Map<String, Object> values = new LinkedHashMap<>(VALUES);
        values.put("DurabilityOnTooFewReplicas", "continue");
        // The sample's nodes get this default through Raft.
        values.put("FailureAgreement", "quorum");
        return values;
    }

    /** Call before the simulation starts. */
    public static void applyTo(Simulation sim) {
        values().forEach((name, value) -> configure(sim, Catalogue.get(name), value));
    }

    @SuppressWarnings("unchecked") // JSON gives a flag, a whole number, a word and a list the types of their keys.
    private static <T> void configure(Simulation sim, Key<T> key, Object value) {
        sim.configure(key, (T) value);
    }

    /** As {@link #values}, from the sample of another build. */
    public static Map<String, Object> read(Path home) {
        Path file = home.resolve("conf/quorate-recommended.conf.json");
        try {
            Map<String, Object> values = JsonMapper.builder()
                    .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
                    .build()
                    .readerFor(LinkedHashMap.class)
                    .readValue(file.toFile());
            values.keySet().removeIf(name -> name.matches(SIMULATED_PARTS));
            return values;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
