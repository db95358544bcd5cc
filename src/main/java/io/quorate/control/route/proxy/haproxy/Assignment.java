package io.quorate.control.route.proxy.haproxy;

import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The MySQL server and the IP address that Quorate has given to one {@code server} of a backend. The script stores these,
 * so that they outlast a reload.
 *
 * @param server the name in HAProxy's configuration
 */
record Assignment(String server, InstanceKey key, String address) {

    private static final Pattern ENTRY = Pattern.compile("\\+([\\w.:-]+)/([\\w.:-]+)/(\\d{1,5})/([\\p{XDigit}.:]+)");

    /** Skips what is not an entry. */
    static List<Assignment> parse(String text) {
        return ENTRY.matcher(text)
                .results()
                .map(entry -> new Assignment(
                        entry.group(1),
                        new InstanceKey(entry.group(2), Integer.parseInt(entry.group(3))),
                        entry.group(4)))
                .toList();
    }

    /** Never empty, and has no character with a meaning in a command. */
    static String format(List<Assignment> assignments) {
        return assignments.stream()
                .map(entry -> String.join(
                        "/", entry.server, entry.key.host(), Integer.toString(entry.key.port()), entry.address))
                .collect(Collectors.joining("+", "+", ""));
    }
}
