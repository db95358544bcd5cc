package io.quorate.service.api;

import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryStep;
import io.quorate.model.WallTime;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tells how long a cluster accepted no writes during a change of primary. A result of log format 11 has that figure, except
 * for a primary that could not commit. For other results it comes from the stored evidence and steps, so the wording of the
 * sentences that this class matches is part of the stored format.
 */
public final class WriteOutage {

    private static final Pattern MEASURED_OUTAGE =
            Pattern.compile(" is writable; writes were unavailable for (\\d{1,15}) ms");
    private static final Pattern UNREACHABLE_SINCE = Pattern.compile("unreachable since (\\S+Z) .*", Pattern.DOTALL);
    private static final Pattern NO_COMMIT_SINCE =
            Pattern.compile("has committed none of the last \\d+ writes since (\\S+Z): .*", Pattern.DOTALL);
    private static final Pattern SET_READ_ONLY = Pattern.compile(": make it (?:super-)?read-only: (\\d{1,15}) ms");
    private static final Pattern MADE_WRITABLE = Pattern.compile(": make it writable: \\d+ ms");

    private WriteOutage() {}

    /**
     * The time from the first sign that the old primary took no writes until the new primary was writable. Empty if
     * the recovery is running, if it replaced no primary, or if either time is unknown.
     *
     * @param steps the steps of this recovery, oldest first
     */
    public static Optional<Duration> of(RecoveryRecord recovery, List<RecoveryStep> steps) {
        if (!recovery.kind().replacesPrimary()) {
            return Optional.empty();
        }
        Optional<Long> measured = recovery.result().flatMap(RecoveryRecord.Result::writeOutageMillis);
        if (measured.isPresent()) {
            return measured.map(Duration::ofMillis);
        }
        return recovery.successor()
                .flatMap(successor -> recovery.isPlanned()
                        ? ofTakeover(recovery.failure(), successor, steps)
                        : ofFailover(recovery, successor, steps));
    }

    /** A takeover measures its own outage. */
    private static Optional<Duration> ofTakeover(
            FailureSummary takeover, InstanceKey successor, List<RecoveryStep> steps) {
        if (takeover.evidence().contains(FailureSummary.PRIMARY_WAS_READ_ONLY)) {
            return Optional.empty();
        }
        return steps.stream()
                .flatMap(step -> match(step, successor, MEASURED_OUTAGE))
                .map(WriteOutage::millis)
                .findFirst();
    }

    private static Optional<Duration> ofFailover(
            RecoveryRecord recovery, InstanceKey successor, List<RecoveryStep> steps) {
        boolean doCommitsHang = recovery.result()
                .flatMap(RecoveryRecord.Result::blockedCommitsError)
                .isPresent();
        Optional<Instant> end = steps.stream()
                .filter(step -> match(step, successor, MADE_WRITABLE).findAny().isPresent())
                .map(RecoveryStep::at)
                .max(Comparator.naturalOrder());
        if (doCommitsHang || end.isEmpty()) {
            return Optional.empty();
        }
        return start(recovery.failure(), steps)
                .map(start -> Duration.between(start, end.get()))
                .filter(outage -> !outage.isNegative());
    }

    /**
     * A forced failover has no evidence of a failure. Its outage begins when it sets the old primary read-only, unless
     * that happens only after the promotion: the old primary was then down before, for an unknown time.
     */
    private static Optional<Instant> start(FailureSummary failure, List<RecoveryStep> steps) {
        return timeInEvidence(failure, NO_COMMIT_SINCE)
                .or(() -> timeInEvidence(failure, UNREACHABLE_SINCE))
                .or(() -> steps.stream()
                        .takeWhile(step -> !step.message().contains(": reset replication"))
                        .flatMap(step -> match(step, failure.key(), SET_READ_ONLY)
                                .map(matcher -> step.at().minus(millis(matcher))))
                        .findFirst());
    }

    /** A line of evidence consists of a time, a server and a description, separated by spaces. */
    private static Optional<Instant> timeInEvidence(FailureSummary failure, Pattern description) {
        return failure.evidence().stream()
                .map(line -> line.split(" ", 3))
                .filter(parts ->
                        parts.length == 3 && parts[1].equals(failure.key().toString()))
                .map(parts -> description.matcher(parts[2]))
                .filter(Matcher::matches)
                .findFirst()
                .flatMap(matcher -> parseWallTime(matcher.group(1)));
    }

    private static Optional<Instant> parseWallTime(String text) {
        try {
            return Optional.of(WallTime.toNodeTime(Instant.parse(text)));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    /** Matches a step whose message is the server's name followed by the pattern. */
    private static Stream<Matcher> match(RecoveryStep step, InstanceKey server, Pattern rest) {
        String name = server.toString();
        return step.message().startsWith(name)
                ? Stream.of(rest.matcher(step.message().substring(name.length())))
                        .filter(Matcher::matches)
                : Stream.empty();
    }

    private static Duration millis(Matcher matcher) {
        return Duration.ofMillis(Long.parseLong(matcher.group(1)));
    }
}
