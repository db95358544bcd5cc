package io.quorate.service.api.v2;

import java.util.Locale;

/** The problem types of API v2. Clients match on their names, so the names must not change. */
public enum ProblemCode {
    INVALID_PARAMETER(
            400, "Invalid parameter", "Correct the parameter; the OpenAPI document describes all parameters."),
    INVALID_BODY(400, "Invalid request body", "Send the JSON object that the OpenAPI document describes."),
    INVALID_REQUEST(400, "Invalid request", "Correct the request, and try again."),
    NOT_AUTHENTICATED(401, "Authentication required", "Send credentials that this node accepts."),
    NOT_PERMITTED(403, "Not permitted", "Use an account with write access, or turn ReadOnly off in the configuration."),
    CROSS_SITE_REQUEST(403, "Cross-site request", "Add the page's origin to HTTPAllowedOrigins if you trust it."),
    UNKNOWN_PATH(404, "Unknown path", "GET /api/v2/openapi.json lists all paths."),
    UNKNOWN_TOKEN(404, "Unknown API token", "GET /api/v2/tokens lists the tokens that you may revoke."),
    UNKNOWN_CLUSTER(404, "Unknown cluster", "GET /api/v2/clusters lists the known clusters."),
    UNKNOWN_INSTANCE(
            404, "Unknown server", "GET /api/v2/instances lists the known servers; POST to that path to add one."),
    UNKNOWN_RECOVERY(404, "Unknown recovery", "GET /api/v2/recoveries lists the recorded recoveries."),
    UNKNOWN_DETECTION(404, "Unknown detection", "GET /api/v2/detections lists the recorded detections."),
    UNKNOWN_JOB(404, "Unknown job", "GET /api/v2/jobs lists the recorded jobs."),
    /** No topology snapshot exists for the requested time. */
    NOT_RECORDED(
            404,
            "No topology snapshot for that time",
            "Take snapshots with POST /api/v2/topology-snapshots, or set SnapshotTopologiesIntervalHours."),
    NOT_SET(404, "Not set", "Set the value with a PUT request."),
    METHOD_NOT_ALLOWED(405, "Method not allowed", "Use a method from the Allow header."),
    REFUSED_BY_STATE(409, "Conflict with the current state", "Resolve the conflict, and try again."),
    REQUEST_ID_REUSED(409, "The request ID belongs to another request", "Send the request with a new X-Request-Id."),
    /** This node is not a member of a Raft cluster. */
    NO_GROUP(409, "Raft is not enabled", "Send the request to a member of a Raft cluster."),
    /** The resource has changed since the client read its ETag. */
    CHANGED_MEANWHILE(412, "Precondition failed", "GET the resource again, and retry with its new ETag."),
    BODY_TOO_LONG(413, "The body is too long", "Send no more than the documented fields."),
    SERVER_UNREACHABLE(422, "Server unreachable", "Check the server, the topology account and the network."),
    IGNORED_BY_FILTER(422, "Server excluded by a filter", "Change the Discovery…Filters in the configuration."),
    UNRESOLVABLE_NAME(422, "The host name cannot be resolved", "Check the name and this node's resolver."),
    NOT_RECOVERED(422, "Nothing was recovered", "Look at the diagnosis of the server: GET /api/v2/analysis."),
    REFUSED(422, "Request refused", "Remove the cause, and try again."),
    TOO_MANY_SIGN_INS(429, "Too many sign-in attempts", "Wait, and try again."),
    /** An operation on the servers failed. */
    NOT_DONE(502, "Operation failed", "Check the servers, and try again."),
    INTERNAL_ERROR(500, "Internal error", "Report the error with this node's log file."),
    NO_LEADER(503, "No leader available", "Nothing was changed. Try again in a few seconds."),
    TOO_MANY_WATCHERS(503, "Too many event streams", "Close some streams, or use another node."),
    STORE_FULL(507, "The store is full", "Delete entries, or raise StoreQuotaMegabytes and the heap on every node."),
    OUTCOME_UNKNOWN(
            504, "Outcome unknown", "Repeat the request with the same X-Request-Id; it takes effect only once.");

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

    /** The default remedy. */
    public String remedy() {
        return remedy;
    }

    /** The name in the problem's URN, such as {@code no-leader}. */
    public String apiName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
