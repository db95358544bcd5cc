package io.quorate.health.timeline;

import io.quorate.model.AuditRecord;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the facts of an audit record without an {@linkplain AuditRecord#OUTCOME outcome} from its message. The patterns
 * describe what released versions wrote, so they do not change with today's messages.
 */
final class ReleasedMessages {

    private static final Pattern TOKEN_NOTE = Pattern.compile(" \\(API token ([^()]*)\\)$");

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

    /**
     * An operation of API v2 is audited under its description, which names a server. The outcome may follow, after a
     * colon or a semicolon.
     */
    private static final Pattern V2_OPERATION =
            Pattern.compile("((?!no )[a-z]+ (?:[^:;']* )?\\S+:\\d+.*?)(?:[:;] .*)?", Pattern.DOTALL);

    private static final Pattern ERRORS = Pattern.compile("; not done: (.*)| errors: \\[(.*?)]?$", Pattern.DOTALL);

    private ReleasedMessages() {}

    private static Map.Entry<Pattern, List<String>> arguments(String message, String... names) {
        return Map.entry(Pattern.compile(message, Pattern.DOTALL), List.of(names));
    }

    static Map<String, String> factsOf(AuditRecord record) {
        Map<String, String> facts = new HashMap<>();
        boolean isFailure = record.message().startsWith(AuditedRequest.FAILURE_PREFIX);
        facts.put(AuditRecord.OUTCOME, isFailure ? AuditRecord.FAILED : AuditRecord.DONE);
        String message = record.message().substring(isFailure ? AuditedRequest.FAILURE_PREFIX.length() : 0);
        Matcher token = TOKEN_NOTE.matcher(message);
        if (token.find()) {
            facts.put(AuditRecord.TOKEN, token.group(1));
            message = message.substring(0, token.start());
        }
        if (!isFailure && AuditedRequest.isV2(record)) {
            readV2Arguments(message, facts);
        } else if (!isFailure) {
            readV1Arguments(message, facts);
        }
        Matcher operation = V2_OPERATION.matcher(message);
        if (AuditAction.ofAuditType(record.type()).orElse(null) == AuditAction.RUN_OPERATION && operation.matches()) {
            facts.put("operation", operation.group(1));
        }
        Matcher errors = ERRORS.matcher(message);
        if (errors.find()) {
            facts.put("errors", errors.group(errors.group(1) == null ? 2 : 1));
        }
        facts.putAll(record.arguments());
        return facts;
    }

    /** A message of API v2 without the path parameters' names and the body. */
    static String withoutArguments(String message) {
        return PATH_PARAMETER.matcher(withoutBody(message)).replaceAll(" $2");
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
            String body = message.substring(message.indexOf('{', text.length()));
            arguments.putAll(AuditedFields.of(body.getBytes(StandardCharsets.UTF_8)));
        }
        PATH_PARAMETER.matcher(text).results().forEach(match -> arguments.put(match.group(1), match.group(2)));
    }
}
