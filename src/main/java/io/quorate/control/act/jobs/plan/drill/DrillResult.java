package io.quorate.control.act.jobs.plan.drill;

import io.quorate.model.jobs.JobCluster;
import io.quorate.model.jobs.JobStep;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The result of one takeover under the canary, or of a whole drill. It is stored in the results of a step, so the
 * names in {@link #toResults} must not change.
 *
 * @param reason why the verdict is not {@code PASSED}; otherwise empty
 * @param route {@code direct}, or the address of the proxy through which the canary wrote; empty if it never wrote
 * @param figures empty if the canary's measurement was lost. A drill has figures if one of its takeovers has
 */
public record DrillResult(Verdict verdict, String reason, String route, Optional<Figures> figures) {

    public static final String DIRECT = "direct";

    private static final String VERDICT = "verdict";
    private static final String REASON = "reason";
    private static final String ROUTE = "route";
    private static final String PAUSE = "longestPauseMilliseconds";
    private static final String WRITES = "writes";
    private static final String ERRORS = "errors";
    private static final String LOST_ROWS = "lostRows";

    /** From best to worst. */
    public enum Verdict {
        PASSED,
        /** Nothing is known to have gone wrong, but a measurement is missing. */
        INCOMPLETE,
        FAILED;

        public String apiName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * @param longestPauseMilliseconds the longest time without an acknowledged write
     * @param writes the acknowledged writes
     * @param errors the writes that were refused or failed
     * @param lostRows the acknowledged writes that the primary lacks afterwards; empty if it could not be read
     */
    public record Figures(long longestPauseMilliseconds, long writes, long errors, Optional<Long> lostRows) {
        Figures plus(Figures other) {
            return new Figures(
                    Math.max(longestPauseMilliseconds, other.longestPauseMilliseconds),
                    writes + other.writes,
                    errors + other.errors,
                    lostRows.flatMap(lost -> other.lostRows.map(otherLost -> lost + otherLost)));
        }

        String describe() {
            return "longest write pause " + longestPauseMilliseconds + " ms, writes " + writes + ", errors " + errors
                    + ", lost rows " + lostRows.map(Object::toString).orElse("unknown");
        }
    }

    /** What a step stores before its takeover. It stays if the node that holds the measurement stops working. */
    public static DrillResult interrupted(String route) {
        return new DrillResult(
                Verdict.INCOMPLETE,
                "a change of leader or a cancellation interrupted the canary",
                route,
                Optional.empty());
    }

    /**
     * Judges one takeover. Errors do not fail it, because a client without a proxy always sees some.
     *
     * @param failure why the takeover failed, or why writes did not resume
     */
    public static DrillResult judge(String route, Figures figures, Optional<String> failure) {
        Optional<String> loss = figures.lostRows()
                .filter(lost -> lost > 0)
                .map(lost -> "the primary lacks " + lost + " of the canary's acknowledged rows");
        Optional<String> reason = loss.or(() -> failure);
        if (reason.isPresent()) {
            return new DrillResult(Verdict.FAILED, reason.get(), route, Optional.of(figures));
        }
        return figures.lostRows().isEmpty()
                ? new DrillResult(
                        Verdict.INCOMPLETE, "the canary's rows could not be read back", route, Optional.of(figures))
                : new DrillResult(Verdict.PASSED, "", route, Optional.of(figures));
    }

    /** The worse of the two takeovers, with the figures of both. */
    public static DrillResult ofDrill(JobCluster work) {
        List<DrillResult> takeovers = work.steps().stream()
                .filter(step -> step.type().equals(DrillPlanner.TAKEOVER))
                .map(step -> ofStep(step)
                        .orElseGet(() -> new DrillResult(
                                Verdict.INCOMPLETE,
                                "the step '" + step.description() + "' did not run",
                                "",
                                Optional.empty())))
                .toList();
        DrillResult worst = takeovers.stream()
                .max(Comparator.comparing(DrillResult::verdict))
                .orElseThrow();
        return new DrillResult(
                worst.verdict,
                worst.reason,
                takeovers.get(0).route,
                takeovers.stream().flatMap(result -> result.figures.stream()).reduce(Figures::plus));
    }

    /** Empty if the step has not begun its takeover. */
    public static Optional<DrillResult> ofStep(JobStep step) {
        Map<String, String> results = step.progress().results();
        Optional<Figures> figures = number(results, WRITES)
                .map(writes -> new Figures(
                        number(results, PAUSE).orElseThrow(),
                        writes,
                        number(results, ERRORS).orElseThrow(),
                        number(results, LOST_ROWS)));
        return step.progress()
                .result(VERDICT)
                .map(verdict -> new DrillResult(
                        Verdict.valueOf(verdict.toUpperCase(Locale.ROOT)),
                        results.getOrDefault(REASON, ""),
                        results.getOrDefault(ROUTE, ""),
                        figures));
    }

    private static Optional<Long> number(Map<String, String> results, String name) {
        return Optional.ofNullable(results.get(name)).map(Long::valueOf);
    }

    public SortedMap<String, String> toResults() {
        SortedMap<String, String> results =
                new TreeMap<>(Map.of(VERDICT, verdict.apiName(), REASON, reason, ROUTE, route));
        figures.ifPresent(measured -> {
            results.put(PAUSE, Long.toString(measured.longestPauseMilliseconds()));
            results.put(WRITES, Long.toString(measured.writes()));
            results.put(ERRORS, Long.toString(measured.errors()));
            measured.lostRows().ifPresent(lost -> results.put(LOST_ROWS, lost.toString()));
        });
        return results;
    }

    /** Such as "passed: longest write pause 48 ms, writes 97, errors 3, lost rows 0 (direct)". */
    public String describe() {
        return verdict.apiName() + ": " + details();
    }

    /** The reason and the figures. */
    public String details() {
        String measured = figures.map(
                        known -> known.describe() + " (" + (route.equals(DIRECT) ? "" : "through ") + route + ")")
                .orElse("");
        if (verdict == Verdict.PASSED) {
            return measured;
        }
        return reason + (measured.isEmpty() ? "" : "; measured so far: " + measured);
    }
}
