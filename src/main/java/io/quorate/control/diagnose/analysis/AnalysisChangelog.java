package io.quorate.control.diagnose.analysis;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The latest {@value #MAX_ENTRIES} diagnosis changes of one cluster. Immutable, local to a node and not replicated.
 *
 * <p>Only the diagnosis code is tracked, not the warnings, and only for servers that have replicas. A return to
 * {@link DiagnosisCode#NO_PROBLEM} is recorded as a change, but the first code seen for a server is not. A server in
 * maintenance keeps its last code.
 */
public final class AnalysisChangelog {

    /** Bounds the memory that a flapping cluster uses. */
    static final int MAX_ENTRIES = 1000;

    public static final AnalysisChangelog EMPTY = new AnalysisChangelog(Map.of(), List.of());

    private final Map<InstanceKey, DiagnosisCode> latest;
    private final List<Entry> entries;

    /** The server's code changed to {@code code} at the given time. */
    public record Entry(InstanceKey key, Instant at, DiagnosisCode code) {}

    private AnalysisChangelog(Map<InstanceKey, DiagnosisCode> latest, List<Entry> entries) {
        this.latest = latest;
        this.entries = entries;
    }

    /** Records the given diagnoses. Returns this instance if no code has changed. */
    @SuppressWarnings("ReferenceEquality") // the map is copied at its first change
    public AnalysisChangelog updatedWith(Topology topology, List<Diagnosis> diagnoses, Instant now) {
        Map<InstanceKey, DiagnosisCode> codes = latest;
        List<Entry> updatedEntries = List.of();
        for (Member member : topology.members()) {
            if (!topology.replicasOf(member.key()).isEmpty()
                    && !member.annotations().isInOperatorMaintenanceAt(now)) {
                DiagnosisCode code = codeOf(member.key(), diagnoses);
                DiagnosisCode previousCode = latest.get(member.key());
                if (code != previousCode) {
                    codes = codes == latest ? new HashMap<>(latest) : codes;
                    codes.put(member.key(), code);
                    if (previousCode != null) {
                        updatedEntries = updatedEntries.isEmpty() ? new ArrayList<>(entries) : updatedEntries;
                        updatedEntries.add(new Entry(member.key(), now, code));
                    }
                }
            }
        }
        return codes == latest
                ? this
                : new AnalysisChangelog(codes, updatedEntries.isEmpty() ? entries : newestEntries(updatedEntries));
    }

    private static List<Entry> newestEntries(List<Entry> allEntries) {
        return List.copyOf(allEntries.subList(Math.max(0, allEntries.size() - MAX_ENTRIES), allEntries.size()));
    }

    private static DiagnosisCode codeOf(InstanceKey key, List<Diagnosis> diagnoses) {
        for (Diagnosis diagnosis : diagnoses) {
            if (diagnosis.key().equals(key)) {
                return diagnosis.code();
            }
        }
        return DiagnosisCode.NO_PROBLEM;
    }

    /** Drops changes older than the retention period, and forgets the codes of servers that left the topology. */
    public AnalysisChangelog expire(Topology topology, Duration retention, Instant now) {
        Map<InstanceKey, DiagnosisCode> retainedCodes = new HashMap<>(latest);
        retainedCodes.keySet().removeIf(key -> topology.member(key).isEmpty());
        List<Entry> retainedEntries = entries.stream()
                .filter(e -> !e.at().plus(retention).isBefore(now))
                .toList();
        return new AnalysisChangelog(retainedCodes, retainedEntries);
    }

    /** The changes, sorted by server and then by time. */
    public List<Entry> entries() {
        return entries.stream()
                .sorted(Comparator.comparing(Entry::key).thenComparing(Entry::at))
                .toList();
    }

    /** The latest code of a server with replicas; empty before the first diagnosis. */
    public Optional<DiagnosisCode> latest(InstanceKey key) {
        return Optional.ofNullable(latest.get(key));
    }
}
