package io.quorate.cli;

import io.quorate.client.ApiPath;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * An API path with {@code {variables}}. A {@code [part]} is omitted if one of its variables has no value; any other
 * missing value is a usage error. Values are encoded as path elements or, after a question mark, as query parameters.
 */
record PathTemplate(String text) {

    record Variable(String name, boolean isRequired) {

        private static final Set<String> OPTION_ONLY = Set.of(
                "owner",
                "duration",
                "length",
                "reason",
                "pattern",
                "clone",
                "rewind",
                "force",
                "exact",
                "erase",
                "discard-errant",
                "bandwidth",
                "donor");

        /** Whether a positional argument can set the variable. Otherwise only an option can. */
        boolean isPositional() {
            return !OPTION_ONLY.contains(name);
        }
    }

    /** Resolves a variable to its path elements: host and port for a server, and usually one element otherwise. */
    interface Resolver extends Function<String, Optional<List<String>>> {}

    /** Appends {@code name=value} to the query of a filled path. */
    static String withParameter(String path, String parameter) {
        if (path.endsWith("?") || path.endsWith("&")) {
            return path + parameter;
        }
        return path + (path.contains("?") ? "&" : "?") + parameter;
    }

    /** The variables in order of appearance. */
    List<Variable> variables() {
        List<Variable> variables = new ArrayList<>();
        boolean isOptional = false;
        for (int index = 0; index < text.length(); index++) {
            char c = text.charAt(index);
            if (c == '[' || c == ']') {
                isOptional = c == '[';
            } else if (c == '{') {
                int end = text.indexOf('}', index);
                variables.add(new Variable(text.substring(index + 1, end), !isOptional));
                index = end;
            }
        }
        return variables;
    }

    /** @throws UsageError naming the missing value */
    String fill(Resolver resolver) {
        StringBuilder path = new StringBuilder();
        int index = 0;
        while (index < text.length()) {
            int optionalStart = text.indexOf('[', index);
            int end = optionalStart < 0 ? text.length() : optionalStart;
            append(path, text.substring(index, end), resolver);
            index = end;
            if (optionalStart >= 0) {
                int closeIndex = text.indexOf(']', optionalStart);
                appendIfComplete(path, text.substring(optionalStart + 1, closeIndex), resolver);
                index = closeIndex + 1;
            }
        }
        return path.toString();
    }

    private static void appendIfComplete(StringBuilder path, String part, Resolver resolver) {
        for (Variable variable : new PathTemplate(part).variables()) {
            if (resolver.apply(variable.name()).isEmpty()) {
                return;
            }
        }
        append(path, part.startsWith("?") && path.indexOf("?") >= 0 ? "&" + part.substring(1) : part, resolver);
    }

    private static void append(StringBuilder path, String part, Resolver resolver) {
        int index = 0;
        for (int openIndex = part.indexOf('{'); openIndex >= 0; openIndex = part.indexOf('{', index)) {
            int closeIndex = part.indexOf('}', openIndex);
            path.append(part, index, openIndex);
            String name = part.substring(openIndex + 1, closeIndex);
            appendValue(path, resolver.apply(name).orElseThrow(() -> new UsageError(missingValueMessage(name))));
            index = closeIndex + 1;
        }
        path.append(part, index, part.length());
    }

    private static void appendValue(StringBuilder path, List<String> elements) {
        boolean isQuery = path.indexOf("?") >= 0;
        for (int i = 0; i < elements.size(); i++) {
            path.append(i == 0 ? "" : "/")
                    .append(isQuery ? ApiPath.query(elements.get(i)) : ApiPath.element(elements.get(i)));
        }
    }

    private static String missingValueMessage(String name) {
        return switch (name) {
            case "cluster", "cluster-name" -> "alias or instance must be provided (-a CLUSTER, or -i HOST[:PORT])";
            case "position" -> "position must be provided (-n FILE:POSITION)";
            case "text", "server" -> "instance must be provided (-i)";
            default ->
                Option.ofLongName(name)
                        .map(option -> name + " must be provided ("
                                + option.shortFlag().orElse("--" + option.longName()) + " " + option.valuePlaceholder()
                                + ")")
                        .orElse(name + " must be provided");
        };
    }
}
