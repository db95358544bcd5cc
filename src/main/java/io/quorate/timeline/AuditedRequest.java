package io.quorate.timeline;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.quorate.model.AuditRecord;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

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

    private static final Pattern TOKEN_NOTE = Pattern.compile(" \\(API token [^()]*\\)$");
    private static final String FAILURE_PREFIX = "failed: ";
    private static final JsonFactory JSON = new JsonFactory();

    /** A message of API v2 is the endpoint's summary, then its path parameters in this form, then the JSON body. */
    private static final Pattern PATH_PARAMETER = Pattern.compile("; (\\w+): ([^;]*)");

    private static final String BODY_START = "; {";

    /** The messages of API v1 and JMX that contain arguments, and the names of those arguments. */
    private static final Map<Pattern, List<String>> ARGUMENTS_IN_MESSAGES = Map.ofEntries(
            arguments("Downtime begun: \\S+ until (\\S+Z)", "until"),
            arguments("Downtime begun: (?!\\S+ until \\S+Z)(.*)", "reason"),
            arguments("Downtime of the whole cluster (.+) begun, until (\\S+Z)", "cluster", "until"),
            arguments("Downtime of the whole cluster (.+) ended", "cluster"),
            arguments("Acknowledged recovery (\\S+)", "uid"),
            arguments("Acknowledged the recoveries of (.+)", "cluster"),
            arguments("Acknowledged (\\d+) recover.*", "count"),
            arguments("Registered candidate: \\S+ as (\\S+)", "promotionRule"),
            arguments("\\S+ tagged with (.+)", "tag"),
            arguments("Instance discovered: (\\S+)", "discovered"),
            arguments("Cluster forgotten: (\\S+)", "cluster"),
            arguments("Cluster (\\S+) now has alias '(.*)'", "cluster", "alias"),
            arguments("Cluster (\\S+) has no alias override now.*", "cluster"),
            arguments("\\S+: successor promoted: ([^\\s;]+).*", "target"));

    private static Map.Entry<Pattern, List<String>> arguments(String message, String... names) {
        return Map.entry(Pattern.compile(message, Pattern.DOTALL), List.of(names));
    }

    static AuditedRequest of(AuditRecord record) {
        boolean isFailure = record.message().startsWith(FAILURE_PREFIX);
        String text = record.message().substring(isFailure ? FAILURE_PREFIX.length() : 0);
        Matcher tokenNote = TOKEN_NOTE.matcher(text);
        String message = tokenNote.find() ? text.substring(0, tokenNote.start()) : text;
        Map<String, String> arguments = new HashMap<>();
        if (!isFailure && isV2(record)) {
            readV2Arguments(message, arguments);
        } else if (!isFailure) {
            readV1Arguments(message, arguments);
        }
        arguments.putAll(record.arguments());
        return new AuditedRequest(
                record,
                AuditAction.ofAuditType(record.type()),
                arguments,
                isFailure,
                message,
                text.substring(message.length()));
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
        return message.endsWith("…");
    }

    /** The message without the path parameters and the body that API v2 appends to it. */
    String messageWithoutArguments() {
        String text = withoutBody(message);
        return isV2(record) && !isFailure ? PATH_PARAMETER.matcher(text).replaceAll(" $2") : text;
    }

    private static String withoutBody(String message) {
        int bodyStart = message.indexOf(BODY_START);
        return bodyStart < 0 ? message : message.substring(0, bodyStart);
    }

    private static void readV1Arguments(String message, Map<String, String> arguments) {
        ARGUMENTS_IN_MESSAGES.forEach((pattern, names) -> {
            Matcher matcher = pattern.matcher(message);
            if (matcher.matches()) {
                for (int i = 0; i < names.size(); i++) {
                    arguments.put(names.get(i), matcher.group(i + 1));
                }
            }
        });
    }

    private static void readV2Arguments(String message, Map<String, String> arguments) {
        String text = withoutBody(message);
        if (text.length() < message.length()) {
            readBody(message.substring(message.indexOf('{', text.length())), arguments);
        }
        PATH_PARAMETER.matcher(text).results().forEach(match -> arguments.put(match.group(1), match.group(2)));
    }

    /** Reads the top-level fields that are not objects or arrays. */
    private static void readBody(String body, Map<String, String> arguments) {
        try (JsonParser parser = JSON.createParser(body)) {
            parser.nextToken();
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                String name = parser.currentName();
                JsonToken value = parser.nextToken();
                if (value != null && value.isScalarValue() && value != JsonToken.VALUE_NULL) {
                    arguments.put(name, parser.getText());
                }
                parser.skipChildren();
            }
        } catch (IOException truncated) {
            // The audit log cuts off long messages. The fields before the cut are kept.
        }
    }
}
