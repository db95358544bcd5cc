package io.quorate.api.v2;

import java.util.Locale;

/** The kinds of problems; the words are for ever. */
public enum ProblemCode {
    INVALID_PARAMETER(400, "A parameter is wrong", "Correct the parameter; the OpenAPI document describes each."),
    INVALID_BODY(400, "The body is wrong", "Send the JSON object that the OpenAPI document describes."),
    INVALID_REQUEST(400, "The request is wrong", "Correct the request as the sentence says."),
    NOT_AUTHENTICATED(401, "Nobody known asks", "Send the credentials of an account of this node."),
    NOT_PERMITTED(
            403,
            "Reading only",
            "Ask with an account that may change things, or turn ReadOnly off in the configuration."),
    CROSS_SITE_REQUEST(403, "Cross-site request", "Add the page's origin to HTTPAllowedOrigins if you trust it."),
    UNKNOWN_PATH(404, "There is no such path", "GET /api/v2/openapi.json lists all paths."),
    UNKNOWN_CLUSTER(404, "There is no such cluster", "GET /api/v2/clusters lists them."),
    UNKNOWN_INSTANCE(404, "There is no such server", "GET /api/v2/instances lists them; POST one there to watch it."),
    UNKNOWN_RECOVERY(404, "There is no such recovery", "GET /api/v2/recoveries lists them."),
    UNKNOWN_DETECTION(404, "There is no such detection", "GET /api/v2/detections lists them."),
    NOT_RECORDED(
            404,
            "What it looked like then was not recorded",
            "POST /api/v2/topology-snapshots records it now, SnapshotTopologiesIntervalHours regularly."),
    NOT_SET(404, "There is nothing set", "Set it with PUT."),
    METHOD_NOT_ALLOWED(405, "The path does not take this method", "Use one of the methods in the header Allow."),
    REFUSED_BY_STATE(409, "The present state forbids it", "Look at the present state, then decide."),
    REQUEST_ID_REUSED(409, "The request ID belongs to another request", "Send the request with a new X-Request-Id."),
    NO_GROUP(409, "This node is alone", "Ask a node of a group."),
    CHANGED_MEANWHILE(
            412, "It is not any more what the condition says", "GET it again, then decide with its new ETag."),
    BODY_TOO_LONG(413, "The body is too long", "Send no more than the documented fields."),
    SERVER_UNREACHABLE(
            422, "The server does not answer", "Check the server, its account for this program, and the network."),
    IGNORED_BY_FILTER(
            422,
            "A filter keeps the server out",
            "Change the Discovery…Filters of the configuration, or name another."),
    UNRESOLVABLE_NAME(422, "The host name cannot be resolved", "Check the name and this node's resolver."),
    NOT_RECOVERED(422, "Nothing was recovered", "Look at the diagnosis of the server: GET /api/v2/analysis."),
    REFUSED(422, "The rules forbid it", "Do as the sentence says."),
    NOT_DONE(502, "The servers did not do it", "Read what state they were left in, then ask again."),
    INTERNAL_ERROR(500, "We are wrong", "Look into the log of this node and report the error."),
    NO_LEADER(503, "Nothing can be changed now", "Nothing was changed: repeat the request after Retry-After seconds."),
    TOO_MANY_WATCHERS(503, "Too many clients watch", "Close some, or ask another node."),
    STORE_FULL(507, "The store is full", "Delete entries, or raise StoreQuotaMegabytes and the heap on every node."),
    OUTCOME_UNKNOWN(
            504,
            "It is not known whether it took effect",
            "Repeat it with the same X-Request-Id: it takes effect once.");

    private final int status;
    private final String title;
    private final String remedy;

    ProblemCode(int status, String title, String remedy) {
        this.status = status;
        this.title = title;
        this.remedy = remedy;
    }

    public int status() {
        return status;
    }

    public String title() {
        return title;
    }

    /** What to do about it when nothing better is known. */
    public String remedy() {
        return remedy;
    }

    /** {@code no-leader}. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
