package io.quorate.consensus.statemachine.tags;

import io.quorate.model.Downtime;
import io.quorate.model.FailureSummary.Options;
import io.quorate.model.FailureSummary.Trigger;
import io.quorate.model.InstanceKey;
import io.quorate.model.JobRef;
import io.quorate.model.Maintenance;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.findings.FindingKey;
import io.quorate.model.jobs.Job;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the marks in reasons, evidence, errors and request IDs that stand for typed fields before log format 10, and in
 * orchestrator. Stores hold these forms, so they must not change.
 */
public final class MarkText {

    private static final Pattern JOB_LABEL = Pattern.compile("job (\\d{1,18}) \\([a-z-]+\\) on (.*)", Pattern.DOTALL);
    private static final String SUCCESSOR_PREFIX = "requested successor: ";
    private static final Pattern DRILL = Pattern.compile("drill-schedule/([^/]+)/.*", Pattern.DOTALL);
    private static final Pattern FINDING_ON_SERVER = Pattern.compile("([^:]*):(.*):([1-9]\\d{0,8})", Pattern.DOTALL);

    /** No client can imitate the leading space, because white space is stripped from request IDs. */
    private static final Pattern SENDER_AND_ID = Pattern.compile(" (\\S*) (.*)", Pattern.DOTALL);

    private MarkText() {}

    public static boolean isLock(String reason, Optional<Instant> ends) {
        return reason.endsWith(Maintenance.LOCK_MARK) && ends.isPresent();
    }

    public static boolean isLostInRecovery(String reason) {
        return reason.equals(Downtime.LOST_IN_RECOVERY);
    }

    public static Optional<JobRef> jobOfDowntime(String owner, String reason) {
        return owner.equals(Downtime.JOB_OWNER) ? jobOfLabel(reason) : Optional.empty();
    }

    public static Optional<JobRef> jobOfLabel(String label) {
        return match(JOB_LABEL, label).map(parts -> new JobRef(Long.parseLong(parts.group(1)), parts.group(2)));
    }

    public static Trigger trigger(String commandHint) {
        if (commandHint.isEmpty()) {
            return Trigger.DIAGNOSIS;
        }
        return commandHint.startsWith("force-") ? Trigger.FORCED_FAILOVER : Trigger.TAKEOVER;
    }

    public static Optional<Options> options(List<String> evidence) {
        if (!evidence.contains("requested by an operator")) {
            return Optional.empty();
        }
        Optional<InstanceKey> successor = evidence.stream()
                .filter(line -> line.startsWith(SUCCESSOR_PREFIX))
                .findFirst()
                .flatMap(line -> InstanceKey.parse(line.substring(SUCCESSOR_PREFIX.length())));
        return Optional.of(new Options(successor, evidence.contains("requested without hooks")));
    }

    public static Optional<Integer> blockedCommitsIndex(Optional<InstanceKey> successor, List<String> errors) {
        return successor.flatMap(server -> errors.stream()
                .filter(error -> error.startsWith(server + RecoveryRecord.Result.CANNOT_COMMIT))
                .findFirst()
                .map(errors::indexOf));
    }

    /** The job's request ID as it is stored before log format 10, with the sender in front. */
    public static String packedRequestId(Job job) {
        return job.sender().map(sender -> " " + sender + " ").orElse("") + job.requestId();
    }

    public static String requestId(String packedRequestId) {
        return match(SENDER_AND_ID, packedRequestId)
                .map(parts -> parts.group(2))
                .orElse(packedRequestId);
    }

    public static Optional<String> sender(String packedRequestId) {
        return match(SENDER_AND_ID, packedRequestId).map(parts -> parts.group(1));
    }

    public static Optional<Instant> scheduledFor(String packedRequestId) {
        try {
            return match(DRILL, packedRequestId).map(parts -> Instant.parse(parts.group(1)));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    /** Reads a value of {@link FindingKey#toString}, which is the stored form in every log format. */
    public static FindingKey findingKey(String text) {
        return match(FINDING_ON_SERVER, text)
                .map(parts -> new FindingKey(
                        parts.group(1), Optional.of(new InstanceKey(parts.group(2), Integer.parseInt(parts.group(3))))))
                .orElseGet(() -> new FindingKey(text, Optional.empty()));
    }

    private static Optional<Matcher> match(Pattern form, String text) {
        return Optional.of(form.matcher(text)).filter(Matcher::matches);
    }
}
