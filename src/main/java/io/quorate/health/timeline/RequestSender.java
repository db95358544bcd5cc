package io.quorate.health.timeline;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Who sent an audited request, and from where.
 *
 * @param user empty if the caller was anonymous
 * @param origin the caller's address, or {@code JMX}; empty if unknown
 */
record RequestSender(Optional<String> user, Optional<String> origin) {

    static final RequestSender NONE = new RequestSender(Optional.empty(), Optional.empty());

    private static final String IP_ADDRESS =
            "\\d{1,3}(?:\\.\\d{1,3}){3}|[0-9a-f]{0,4}:[0-9a-f:.]*:[0-9a-f.]*(?:%\\S+)?";

    /** {@code user@address via peer}, in which the user and the peer are optional. A user name may contain {@code @}. */
    private static final Pattern HTTP_CALLER =
            Pattern.compile("(?:(.*)@)?(" + IP_ADDRESS + ")(?: via \\S+)?", Pattern.DOTALL);

    private static final Pattern JMX_CALLER = Pattern.compile("jmx(?::(.+))?", Pattern.DOTALL);

    /** @param requestedBy the text in an audit record */
    static RequestSender parse(String requestedBy) {
        Matcher http = HTTP_CALLER.matcher(requestedBy);
        if (http.matches()) {
            return new RequestSender(Optional.ofNullable(http.group(1)), Optional.of(http.group(2)));
        }
        Matcher jmx = JMX_CALLER.matcher(requestedBy);
        if (jmx.matches()) {
            return new RequestSender(Optional.ofNullable(jmx.group(1)), Optional.of("JMX"));
        }
        return requestedBy.isEmpty() ? NONE : new RequestSender(Optional.of(requestedBy), Optional.empty());
    }
}
