package io.quorate.http.server;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Maps the URLs of orchestrator's web interface to routes of Quorate's web UI, so that links in chat logs and in mails
 * from hooks keep working.
 */
final class OrchestratorLinks {

    private static final Pattern SEARCH_PARAMETER = Pattern.compile("(?:^|&)s=([\\w%+.:*~-]*)");

    /**
     * One mapping. In the path, {@code *} matches one path element, which the route refers to as {@code $1} or
     * {@code $2}. Any further elements of a URL, such as page numbers, are ignored.
     */
    private record Link(Pattern path, String route) {
        Link(String path, String route) {
            this(Pattern.compile(path.replace("*", "([^/]+)") + "(?:/.*)?"), route);
        }
    }

    /** The first match applies. */
    private static final List<Link> LINKS = List.of(
            new Link("cluster/alias/*", "cluster/$1"),
            new Link("cluster/instance/*/*", "cluster/$1%3A$2"),
            new Link("cluster/*", "cluster/$1"),
            new Link("cluster-pools/*", "cluster/$1/pools"),
            new Link("search/*", "servers?q=$1"),
            new Link("search", "servers"),
            new Link("discover", "discover"),
            new Link("audit/instance/*/*", "audit?instance=$1%3A$2"),
            new Link("audit", "audit"),
            new Link("audit-failure-detection/id/*", "detections/$1"),
            new Link("audit-failure-detection/alias/*", "detections?cluster=$1"),
            new Link("audit-failure-detection", "detections"),
            new Link("audit-recovery/u?id/*", "recovery/$1"),
            new Link("audit-recovery/(?:cluster|alias)/*", "recoveries?cluster=$1"),
            new Link("audit-recovery", "recoveries"),
            new Link("audit-recovery-steps/*", "recovery/$1"),
            new Link("agent/*", "servers?q=$1"),
            new Link("status", "nodes"));

    private OrchestratorLinks() {}

    /**
     * Returns the URL-encoded route of the web UI, or empty if the path is not a known page of orchestrator.
     *
     * @param path the decoded elements after {@code /web/}
     */
    static Optional<String> route(List<String> path, String rawQuery) {
        String encodedPath = path.stream()
                .map(element ->
                        URLEncoder.encode(element, StandardCharsets.UTF_8).replace("+", "%20"))
                .collect(Collectors.joining("/"));
        Matcher search = SEARCH_PARAMETER.matcher(rawQuery);
        if (encodedPath.matches("search/?") && search.find()) {
            return Optional.of("servers?q=" + search.group(1));
        }
        return LINKS.stream()
                .filter(link -> link.path().matcher(encodedPath).matches())
                .findFirst()
                .map(link -> link.path().matcher(encodedPath).replaceFirst(link.route()));
    }
}
