package io.quorate.service.imports;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.model.InstanceKey;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.DocumentCodec;
import io.quorate.service.api.v2.ImportReport;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The changes planned so far, the state that they lead to, and the counts for the report. */
final class ImportDraft {

    enum Kind {
        SERVERS,
        ALIASES,
        DOWNTIMES,
        MAINTENANCES,
        PROMOTION_RULES,
        TAGS,
        POOLS,
        HOSTNAMES,
        RECOVERIES
    }

    enum Result {
        IMPORTED,
        UNCHANGED,
        SKIPPED,
        REMOVED
    }

    private static final int BATCH_SIZE = 200;
    private static final int MAX_NAME_LENGTH = 255;
    private static final int MAX_TEXT_LENGTH = 1024;

    private final List<List<Change>> batches = new ArrayList<>();
    private final List<Change> batch = new ArrayList<>();
    private final Map<Map.Entry<Kind, Result>, Integer> counts = new HashMap<>();
    private final List<String> warnings = new ArrayList<>();
    private boolean isComplete = true;
    private ReplicatedState state;

    ImportDraft(ReplicatedState state) {
        this.state = state;
    }

    ReplicatedState state() {
        return state;
    }

    void add(Change change) {
        state = change.applyTo(state).state();
        batch.add(change);
        if (batch.size() == BATCH_SIZE) {
            endBatch();
        }
    }

    /** Ends the current batch. The changes of the next batch are proposed only after this batch is committed. */
    void endBatch() {
        if (!batch.isEmpty()) {
            batches.add(List.copyOf(batch));
            batch.clear();
        }
    }

    void count(Kind kind, Result result) {
        counts.merge(Map.entry(kind, result), 1, Integer::sum);
    }

    void warn(String warning) {
        warnings.add(warning);
    }

    void skip(Kind kind, String warning) {
        count(kind, Result.SKIPPED);
        warn(warning);
    }

    /** Skips an entry that is neither expired nor overruled by a stored entry. */
    void refuse(Kind kind, String warning) {
        isComplete = false;
        skip(kind, warning);
    }

    ImportPlan finish() {
        endBatch();
        List<ImportReport.ImportCount> rows = Stream.of(Kind.values())
                .map(kind -> new ImportReport.ImportCount(
                        DocumentCodec.enumName(kind),
                        total(kind, Result.IMPORTED),
                        total(kind, Result.UNCHANGED),
                        total(kind, Result.SKIPPED),
                        total(kind, Result.REMOVED)))
                .toList();
        return new ImportPlan(
                batches, new ImportReport(rows, state.recoveries().areRecoveriesDisabled(), warnings, isComplete));
    }

    private int total(Kind kind, Result result) {
        return counts.getOrDefault(Map.entry(kind, result), 0);
    }

    static InstanceKey parseKey(String server) {
        return InstanceKey.parse(server, 0)
                .filter(key ->
                        key.isValid() && key.port() <= 65_535 && key.host().length() <= MAX_NAME_LENGTH)
                .orElseThrow(
                        () -> Rejected.invalidField("server", "is '" + truncate(server) + "'; expected host:port"));
    }

    static String requireValidName(String field, String value) {
        if (value.isEmpty() || value.length() > MAX_NAME_LENGTH) {
            throw Rejected.invalidField(
                    field, "has " + value.length() + " characters; expected 1 to " + MAX_NAME_LENGTH);
        }
        return value;
    }

    /** Free text is shortened rather than refused. */
    static String truncate(String value) {
        return value.codePointCount(0, value.length()) <= MAX_TEXT_LENGTH
                ? value
                : value.substring(0, value.offsetByCodePoints(0, MAX_TEXT_LENGTH));
    }

    static Instant requireValidTime(Instant value) {
        if (value.isBefore(Instant.EPOCH) || value.isAfter(Instant.parse("9999-12-31T23:59:59Z"))) {
            throw Rejected.invalidField("time", "is " + value + "; expected a year from 1970 to 9999");
        }
        return value;
    }
}
