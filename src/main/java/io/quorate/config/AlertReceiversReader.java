package io.quorate.config;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.base.regex.UserPattern;
import io.quorate.base.text.Suggestion;
import io.quorate.model.Printable;
import io.quorate.model.Secret;
import io.quorate.model.alerts.Receiver;
import io.quorate.model.alerts.Receiver.Login;
import io.quorate.model.alerts.Receiver.MailTls;
import io.quorate.model.alerts.ReceiverType;
import io.quorate.model.findings.FindingSeverity;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;

/** Reads {@code AlertReceivers}, and reports every error. No error quotes a value, because many values are secrets. */
final class AlertReceiversReader {

    static final String NAME_RULE = "1 to 64 letters, digits, dots, hyphens or underscores";

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");
    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9._:-]+");
    private static final Pattern MAIL_ADDRESS = Pattern.compile("[A-Za-z0-9!#$%&'*+/=?^_`{|}~.-]+@[A-Za-z0-9.-]+");
    private static final Pattern TOKEN = Pattern.compile("\\p{Graph}+");
    private static final Set<String> SECRET_FIELDS = Set.of("url", "routingKey", "password", "token");
    private static final List<FindingSeverity> SEVERITIES =
            List.of(FindingSeverity.INFO, FindingSeverity.WARNING, FindingSeverity.CRITICAL);
    private static final int DEFAULT_TIMEOUT_SECONDS = 10;
    private static final int MAX_TIMEOUT_SECONDS = 60;
    private static final int MAX_PORT = 65_535;

    private final Substitution substitution;
    private final Consumer<Set<String>> secretVariableCollector;
    private final Consumer<String> errors;
    private boolean hasError;

    /**
     * @param secretVariableCollector receives the environment variables that secrets were read from
     * @param errors receives error messages, which omit the name of the key
     */
    AlertReceiversReader(
            Substitution substitution, Consumer<Set<String>> secretVariableCollector, Consumer<String> errors) {
        this.substitution = substitution;
        this.secretVariableCollector = secretVariableCollector;
        this.errors = errors;
    }

    /** Empty if an error was reported. */
    Optional<Map<String, Receiver>> read(JsonNode object) {
        Map<String, Receiver> receivers = new LinkedHashMap<>();
        int position = 0;
        for (Map.Entry<String, JsonNode> entry : object.properties()) {
            position++;
            if (!isName(entry.getKey())) {
                report("the name of receiver " + position + " must have " + NAME_RULE);
            } else if (!entry.getValue().isObject()) {
                report("\"" + entry.getKey() + "\" must be an object with a \"type\"");
            } else {
                new Fields(entry.getKey(), entry.getValue())
                        .read()
                        .ifPresent(receiver -> receivers.put(receiver.name(), receiver));
            }
        }
        return hasError ? Optional.empty() : Optional.of(Collections.unmodifiableMap(receivers));
    }

    private void report(String message) {
        hasError = true;
        errors.accept(message);
    }

    static boolean isName(String text) {
        return NAME.matcher(text).matches();
    }

    /** Whether the text is an HTTP URL to which a path can be appended. */
    static boolean isBaseUrl(String text) {
        return isUrl(text) && !text.contains("?") && !text.contains("#");
    }

    private static boolean isUrl(String text) {
        try {
            URI uri = new URI(text);
            return uri.getHost() != null
                    && uri.getUserInfo() == null
                    && uri.getPort() <= MAX_PORT
                    && ("http".equalsIgnoreCase(uri.getScheme()) || "https".equalsIgnoreCase(uri.getScheme()));
        } catch (URISyntaxException e) {
            return false;
        }
    }

    private static boolean isClusterFilter(String text) {
        try {
            if (!text.equals("*") && !text.startsWith("alias=")) {
                UserPattern.compile(text.replaceFirst("^alias~=", ""));
            }
            return true;
        } catch (PatternSyntaxException e) {
            return false;
        }
    }

    /** Reads one receiver. After an error, a method returns a placeholder, and the receiver is discarded. */
    private final class Fields {
        private final String name;
        private final JsonNode node;
        private final List<String> knownFields = new ArrayList<>();

        Fields(String name, JsonNode node) {
            this.name = name;
            this.node = node;
        }

        Optional<Receiver> read() {
            require("type");
            return choice("type", List.of(ReceiverType.values())).map(this::receiver);
        }

        private Receiver receiver(ReceiverType type) {
            Receiver receiver = new Receiver(
                    name,
                    target(type),
                    route(type),
                    Duration.ofSeconds(
                            integer("timeoutSeconds", MAX_TIMEOUT_SECONDS).orElse(DEFAULT_TIMEOUT_SECONDS)),
                    text("caFile"));
            node.fieldNames().forEachRemaining(this::checkIsKnown);
            return receiver;
        }

        private Receiver.Target target(ReceiverType type) {
            return switch (type) {
                case SLACK -> new Receiver.Slack(webhookUrl());
                case PAGERDUTY ->
                    new Receiver.PagerDuty(
                            webhookUrl(),
                            Secret.of(required("routingKey", TOKEN.asMatchPredicate(), "a key without spaces")));
                case ALERTMANAGER -> alertmanager();
                case EMAIL -> email();
            };
        }

        private Secret webhookUrl() {
            return Secret.of(required("url", AlertReceiversReader::isUrl, "an http:// or https:// URL without a user"));
        }

        private Receiver.Alertmanager alertmanager() {
            if (node.has("token") && node.has("user")) {
                error("has both \"token\" and \"user\"; keep one");
            }
            return new Receiver.Alertmanager(
                    Secret.of(required(
                            "url",
                            AlertReceiversReader::isBaseUrl,
                            "an http:// or https:// URL without a user or query")),
                    login(),
                    Secret.of(validated("token", TOKEN.asMatchPredicate(), "a token without spaces")
                            .orElse("")));
        }

        private Receiver.Email email() {
            MailTls tls = choice("tls", List.of(MailTls.values())).orElse(MailTls.STARTTLS);
            int defaultPort = switch (tls) {
                case STARTTLS -> 587;
                case IMPLICIT -> 465;
                case NONE -> 25;
            };
            if (!node.has("to") || (node.get("to").isArray() && node.get("to").isEmpty())) {
                error("needs \"to\" with at least one address");
            }
            String address = "an address such as dba@example.com";
            return new Receiver.Email(
                    required("host", HOST.asMatchPredicate(), "a host name or IP address"),
                    integer("port", MAX_PORT).orElse(defaultPort),
                    tls,
                    login(),
                    required("from", MAIL_ADDRESS.asMatchPredicate(), address),
                    list("to", MAIL_ADDRESS.asMatchPredicate(), address).orElse(List.of()));
        }

        private Optional<Login> login() {
            if (node.has("user") != node.has("password")) {
                error("needs both \"user\" and \"password\", or neither");
            }
            Secret password = Secret.of(text("password").orElse(""));
            return text("user").map(user -> new Login(user, password));
        }

        private Receiver.Route route(ReceiverType type) {
            return new Receiver.Route(
                    choice("minSeverity", SEVERITIES)
                            .orElse(
                                    type == ReceiverType.PAGERDUTY
                                            ? FindingSeverity.CRITICAL
                                            : FindingSeverity.WARNING),
                    list(
                                    "clusters",
                                    AlertReceiversReader::isClusterFilter,
                                    "a cluster name, alias=NAME, alias~=EXPRESSION, a regular expression or \"*\"")
                            .orElse(List.of("*")),
                    flagDefaultingToTrue("service"),
                    flagDefaultingToTrue("recoveries"));
        }

        private void checkIsKnown(String field) {
            if (!knownFields.contains(field)) {
                error("has the field \"" + Printable.escapeLine(field) + "\", which its type does not take"
                        + Suggestion.nearest(field, knownFields, 3)
                                .map(similarName -> "; did you mean \"" + similarName + "\"?")
                                .orElse(""));
            }
        }

        private void require(String field) {
            if (!node.has(field)) {
                error("needs \"" + field + "\"");
            }
        }

        private String required(String field, Predicate<String> isValid, String expected) {
            require(field);
            return validated(field, isValid, expected).orElse("");
        }

        private Optional<String> validated(String field, Predicate<String> isValid, String expected) {
            return text(field).filter(text -> expect(isValid.test(text), field, expected));
        }

        private <E extends Enum<E>> Optional<E> choice(String field, List<E> choices) {
            Optional<String> text = text(field);
            Optional<E> choice = choices.stream()
                    .filter(candidate -> candidate.name().equalsIgnoreCase(text.orElse("")))
                    .findFirst();
            expect(
                    text.isEmpty() || choice.isPresent(),
                    field,
                    choices.stream()
                            .map(candidate -> '"' + candidate.name().toLowerCase(Locale.ROOT) + '"')
                            .collect(Collectors.joining(", ", "one of ", "")));
            return choice;
        }

        private Optional<List<String>> list(String field, Predicate<String> isValid, String expectedElement) {
            String expected = "a list in which each entry is " + expectedElement;
            return value(field)
                    .filter(list -> expect(list.isArray(), field, expected))
                    .map(list -> {
                        List<String> texts = new ArrayList<>();
                        list.forEach(element -> substituted(field, element)
                                .filter(text -> expect(isValid.test(text), field, expected))
                                .ifPresent(texts::add));
                        return texts;
                    });
        }

        private Optional<Integer> integer(String field, int max) {
            return value(field)
                    .filter(number -> expect(
                            number.isInt() && number.intValue() >= 1 && number.intValue() <= max,
                            field,
                            "a whole number from 1 to " + max))
                    .map(JsonNode::intValue);
        }

        private boolean flagDefaultingToTrue(String field) {
            return value(field)
                    .filter(flag -> expect(flag.isBoolean(), field, "true or false"))
                    .map(JsonNode::booleanValue)
                    .orElse(true);
        }

        private Optional<String> text(String field) {
            return value(field).flatMap(value -> substituted(field, value));
        }

        private Optional<String> substituted(String field, JsonNode value) {
            if (!expect(value.isTextual(), field, "a string")) {
                return Optional.empty();
            }
            Substitution.Outcome outcome = substitution.apply(value.textValue(), Substitution.Rule.STRICT);
            if (SECRET_FIELDS.contains(field)) {
                secretVariableCollector.accept(outcome.variables());
            }
            outcome.redactedError().ifPresent(reason -> error("has an invalid \"" + field + "\": " + reason));
            return outcome.error().isPresent()
                    ? Optional.empty()
                    : Optional.of(outcome.text())
                            .filter(text -> expect(!text.isBlank(), field, "a string that is not empty"));
        }

        private Optional<JsonNode> value(String field) {
            knownFields.add(field);
            return Optional.ofNullable(node.get(field));
        }

        private boolean expect(boolean isValid, String field, String expected) {
            if (!isValid) {
                error("has an invalid \"" + field + "\"; expected " + expected);
            }
            return isValid;
        }

        private void error(String message) {
            report("\"" + name + "\" " + message);
        }
    }
}
