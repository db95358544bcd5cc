package io.quorate.health.timeline;

import io.quorate.model.RecoveryRecord;
import io.quorate.model.WallTime;
import io.quorate.service.Downtimes;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Describes an audited request in one sentence, such as "Began a downtime of 1 h: disk swap". */
final class AuditSummary {

    /** The past tense of the verbs that do not simply add "d" or "ed". */
    private static final Map<String, String> PAST_TENSES = Map.ofEntries(
            Map.entry("apply", "applied"),
            Map.entry("begin", "began"),
            Map.entry("cancel", "cancelled"),
            Map.entry("commit", "committed"),
            Map.entry("copy", "copied"),
            Map.entry("forget", "forgot"),
            Map.entry("let", "let"),
            Map.entry("make", "made"),
            Map.entry("rebuild", "rebuilt"),
            Map.entry("reset", "reset"),
            Map.entry("run", "ran"),
            Map.entry("set", "set"),
            Map.entry("skip", "skipped"),
            Map.entry("stop", "stopped"),
            Map.entry("swap", "swapped"),
            Map.entry("undo", "undid"),
            Map.entry("withdraw", "withdrew"));

    /** A background repair that fails says what it cannot do. */
    private static final String CANNOT = "cannot ";

    private final AuditedRequest request;
    private final Optional<RecoveryRecord> recovery;

    /** @param recovery the recovery that the request names, if any */
    AuditSummary(AuditedRequest request, Optional<RecoveryRecord> recovery) {
        this.request = request;
        this.recovery = recovery;
    }

    String text() {
        return request.argument("operation")
                        .map(this::describeOperation)
                        .or(() -> request.action().map(this::describeAction))
                        .orElseGet(this::describeOtherRecord)
                + request.tokenNote();
    }

    private String describeOperation(String operation) {
        if (request.isFailure()) {
            return failure(operation, textAfter(operation + ": ").orElse(request.message()));
        }
        return inPastTense(operation) + argument(", with errors: ", "errors");
    }

    private Optional<String> textAfter(String marker) {
        int index = request.message().indexOf(marker);
        return index < 0 ? Optional.empty() : Optional.of(request.message().substring(index + marker.length()));
    }

    private String describeAction(AuditAction action) {
        String phrase = phrase(action);
        if (request.isFailure()) {
            return failure(phrase, request.message());
        }
        if (action.hasOwnSentence()) {
            return request.message();
        }
        if (request.argument("count").equals(Optional.of("0"))) {
            return "Found no recovery to acknowledge";
        }
        return inPastTense(phrase)
                + request.argument("reason")
                        .or(() -> request.argument("comment"))
                        .map(reason -> ": " + reason)
                        .orElse("");
    }

    private String phrase(AuditAction action) {
        return switch (action) {
            case BEGIN_DOWNTIME, BEGIN_CLUSTER_DOWNTIME ->
                action.phrase()
                        + downtimeLength()
                                .map(length -> " of " + format(length))
                                .orElse("");
            case ACKNOWLEDGE -> action.phrase() + " " + acknowledgedRecoveries();
            case SWITCH_RECOVERIES ->
                request.argument("isEnabled")
                        .map(value ->
                                value.equals("true") ? AuditAction.ENABLE_RECOVERIES : AuditAction.DISABLE_RECOVERIES)
                        .orElse(action)
                        .phrase();
            case TAKE_OVER, FORCE_FAILOVER -> action.phrase() + argument(" to ", "target");
            case SET_POLICY -> action.phrase() + argument(" to ", "changes");
            case REGISTER_RULE -> action.phrase() + argument(" ", "promotionRule");
            case TAG, UNTAG, UNTAG_ALL -> action.phrase() + argument(" ", "tag") + argument("=", "value");
            case SET_ALIAS ->
                request.argument("alias").isEmpty() && !request.isFailure()
                        ? AuditAction.REMOVE_ALIAS.phrase()
                        : action.phrase() + argument(" to ", "alias");
            case SET_ADVERTISED_HOST -> action.phrase() + argument(" to ", "host");
            case SET_POOL, REMOVE_POOL -> action.phrase() + argument(" ", "pool");
            default -> action.phrase();
        };
    }

    private String argument(String prefix, String name) {
        return request.argument(name).map(value -> prefix + value).orElse("");
    }

    private String acknowledgedRecoveries() {
        if (request.argument("uid").isPresent()) {
            return "recovery "
                    + recovery.map(record -> Long.toString(record.id())).orElseGet(() -> argument("", "uid"));
        }
        if (request.argument("all").equals(Optional.of("true"))) {
            return "all recoveries";
        }
        if (request.argument("cluster").isPresent()) {
            return "the cluster's recoveries";
        }
        return request.record().key().isPresent()
                        || request.argument("instance").isPresent()
                ? "the server's recoveries"
                : "recoveries";
    }

    private Optional<Duration> downtimeLength() {
        if (request.isFailure()) {
            return Optional.empty();
        }
        boolean usesDefault = AuditedRequest.isV2(request.record()) && !request.isTruncated();
        return request.argument("durationSeconds")
                .filter(text -> text.matches("[1-9]\\d{0,14}"))
                .map(text -> Duration.ofSeconds(Long.parseLong(text)))
                .or(() -> request.argument("until").flatMap(this::timeUntil))
                .or(() -> usesDefault ? Optional.of(Downtimes.DEFAULT_LENGTH) : Optional.empty());
    }

    private Optional<Duration> timeUntil(String end) {
        try {
            return Optional.of(Duration.between(WallTime.of(request.record().at()), Instant.parse(end)))
                    .filter(length -> !length.isNegative());
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    /** Rounds up, because a request is audited a moment after its downtime began. */
    private static String format(Duration length) {
        long seconds = length.plusMillis(999).toSeconds();
        if (seconds < 600 && seconds % 60 != 0) {
            return seconds + " s";
        }
        Duration rounded = Duration.ofMinutes((seconds + 59) / 60);
        return (part(rounded.toDays(), "d") + part(rounded.toHoursPart(), "h") + part(rounded.toMinutesPart(), "min"))
                .strip();
    }

    private static String part(long count, String unit) {
        return count == 0 ? "" : count + " " + unit + " ";
    }

    /** The message of any other record is already a sentence, but a failure's message does not name the request. */
    private String describeOtherRecord() {
        if (request.isFailure() && request.message().startsWith(CANNOT)) {
            return "Failed to " + request.message().substring(CANNOT.length());
        }
        return request.isFailure()
                ? "The request " + request.record().type() + " failed: " + request.message()
                : request.messageWithoutArguments();
    }

    private static String failure(String phrase, String reason) {
        return "Failed to " + phrase + ": " + reason;
    }

    /** Turns a phrase that begins with a verb into a sentence. */
    private static String inPastTense(String phrase) {
        String verb = phrase.split(" ", 2)[0];
        String past = PAST_TENSES.getOrDefault(verb, verb + (verb.endsWith("e") ? "d" : "ed"));
        return past.substring(0, 1).toUpperCase(Locale.ROOT) + past.substring(1) + phrase.substring(verb.length());
    }
}
