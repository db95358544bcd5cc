package io.quorate.health.timeline;

import io.quorate.model.AuditRecord;
import java.util.Map;
import java.util.Optional;

/**
 * An audit record in a form that does not depend on the interface that received the request.
 *
 * @param action empty if the record's type is not an {@link AuditAction}
 * @param arguments the request's arguments under their API v2 names, as far as they were recorded
 * @param message the record's message, without the prefix that marks a failure, and without the token note
 * @param tokenNote the end of the message, which names the API token that the caller used; empty if there is none
 */
record AuditedRequest(
        AuditRecord record,
        Optional<AuditAction> action,
        Map<String, String> arguments,
        boolean isFailure,
        String message,
        String tokenNote) {

    static final String FAILURE_PREFIX = "failed: ";

    static AuditedRequest of(AuditRecord record) {
        Map<String, String> facts = record.arguments().containsKey(AuditRecord.OUTCOME)
                ? record.arguments()
                : ReleasedMessages.factsOf(record);
        boolean isFailure = AuditRecord.FAILED.equals(facts.get(AuditRecord.OUTCOME));
        String tokenNote = Optional.ofNullable(facts.get(AuditRecord.TOKEN))
                .map(AuditRecord::tokenNote)
                .orElse("");
        String text = record.message();
        String message = text.substring(
                isFailure && text.startsWith(FAILURE_PREFIX) ? FAILURE_PREFIX.length() : 0,
                text.length() - (text.endsWith(tokenNote) ? tokenNote.length() : 0));
        return new AuditedRequest(record, AuditAction.ofAuditType(record.type()), facts, isFailure, message, tokenNote);
    }

    static boolean isV2(AuditRecord record) {
        return record.type().contains(" v2/");
    }

    Optional<String> argument(String name) {
        return Optional.ofNullable(arguments.get(name)).filter(value -> !value.isBlank());
    }

    boolean is(AuditAction expected) {
        return action.equals(Optional.of(expected));
    }

    /** Whether the request affects every cluster. */
    boolean isFleetWide() {
        return is(AuditAction.ENABLE_RECOVERIES)
                || is(AuditAction.DISABLE_RECOVERIES)
                || is(AuditAction.SWITCH_RECOVERIES)
                || is(AuditAction.ACKNOWLEDGE_ALL)
                || (is(AuditAction.ACKNOWLEDGE) && argument("all").equals(Optional.of("true")));
    }

    /** Whether the audit log cut off the end of the message, so that arguments may be missing. */
    boolean isTruncated() {
        return !record.arguments().containsKey(AuditRecord.OUTCOME) && message.endsWith("…");
    }

    /** The message without the path parameters and the body that API v2 appends to it. */
    String messageWithoutArguments() {
        return isV2(record) ? ReleasedMessages.withoutArguments(message) : message;
    }
}
