package io.quorate.http.v2;

import static io.quorate.service.api.v2.ProblemCode.REFUSED_BY_STATE;
import static io.quorate.service.api.v2.ProblemCode.TOO_MANY_WATCHERS;
import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_CLUSTER;
import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_RECOVERY;

import io.quorate.http.v2.Endpoint.BodyFormat;
import io.quorate.http.v2.Endpoint.Success;
import io.quorate.service.api.v2.ApiTokenDocument;
import io.quorate.service.api.v2.FleetDocument;
import io.quorate.service.api.v2.FleetDocument.FleetCluster;
import io.quorate.service.api.v2.NewMember;
import io.quorate.service.api.v2.ProblemCode;
import io.quorate.service.api.v2.ProgressDocument;
import io.quorate.service.api.v2.RaftClusterDocument;
import io.quorate.service.api.v2.RaftClusterDocument.RaftChangeDocument;
import io.quorate.service.api.v2.RestoreDocument;
import io.quorate.service.api.v2.RouteDocument;
import io.quorate.service.api.v2.SessionDocument;
import io.quorate.service.api.v2.SignInRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * Declares, for the OpenAPI document, the endpoints whose handlers are in {@code http.v2.live}. The web UI, the
 * JDBC driver and the {@code quorate} commands use them.
 */
public final class LiveEndpoints {

    public static final Endpoint BACKUP = Endpoint.get("backup", "A backup of the replicated state")
            .takes(QueryParameter.flag(
                    "stale", "Returns this node's state even without a leader; recent changes may be missing."))
            .returns(new Success(200, BodyFormat.FILE, byte[].class))
            .requiringWriteAccess()
            .servedLocally();

    public static final Endpoint RESTORE = Endpoint.post("restore", "Restores a backup")
            .takes(byte[].class)
            .takes(QueryParameter.flag("replace", "Also overwrites and removes entries that differ from the backup."))
            .returns(RestoreDocument.class)
            .mayFailWith(REFUSED_BY_STATE, ProblemCode.STORE_FULL)
            .supportsDryRun();

    public static final Endpoint SESSION = Endpoint.get(
                    "session", "The caller's permissions and this node's display settings")
            .returns(SessionDocument.class)
            .servedLocally();

    public static final Endpoint SIGN_IN = Endpoint.post(
                    "session", "Signs a local user in, and sets the session cookie")
            .takes(SignInRequest.class)
            .returns(SessionDocument.class)
            .mayFailWith(ProblemCode.REFUSED, ProblemCode.TOO_MANY_SIGN_INS)
            .servedLocally();

    public static final Endpoint SIGN_OUT = Endpoint.delete("session", "Ends the cookie's session, if any")
            .returnsNoContent()
            .mayFailWith(ProblemCode.REFUSED)
            .servedLocally();

    public static final Endpoint TOKENS = Endpoint.get("tokens", "The API tokens that the caller may revoke")
            .returns(ApiTokenDocument.ApiTokenList.class);

    public static final Endpoint CREATE_TOKEN = Endpoint.post("tokens", "Creates an API token; a retry creates another")
            .takes(ApiTokenDocument.ApiTokenRequest.class)
            .returns(201, ApiTokenDocument.class)
            .mayFailWith(ProblemCode.REFUSED, REFUSED_BY_STATE, ProblemCode.STORE_FULL);

    public static final Endpoint REVOKE_TOKEN = Endpoint.delete("tokens/:id", "Revokes an API token")
            .returnsNoContent()
            .mayFailWith(ProblemCode.REFUSED, ProblemCode.UNKNOWN_TOKEN);

    private LiveEndpoints() {}

    public static List<Endpoint> endpoints(boolean hasRaft) {
        List<Endpoint> endpoints = new ArrayList<>(List.of(
                BACKUP,
                RESTORE,
                SESSION,
                SIGN_IN,
                SIGN_OUT,
                TOKENS,
                CREATE_TOKEN,
                REVOKE_TOKEN,
                Endpoint.get("fleet", "The fleet overview for the web UI").returns(FleetDocument.class),
                Endpoint.get("cluster/:clusterHint", "A cluster, for the web UI")
                        .returns(FleetCluster.class)
                        .mayFailWith(UNKNOWN_CLUSTER),
                Endpoint.get("recovery/:uid", "A recovery, for the web UI")
                        .returns(ProgressDocument.class)
                        .mayFailWith(UNKNOWN_RECOVERY),
                Endpoint.get("events", "Live updates, as server-sent events")
                        .returns(new Success(200, BodyFormat.EVENTS, Object.class))
                        .mayFailWith(TOO_MANY_WATCHERS),
                Endpoint.get("routes/:alias", "Where the JDBC drivers of a cluster connect")
                        .returns(RouteDocument.class)
                        .mayFailWith(UNKNOWN_CLUSTER),
                Endpoint.get("routes/:alias/events", "A cluster's route and its changes, as server-sent events")
                        .returns(new Success(200, BodyFormat.EVENTS, Object.class))
                        .mayFailWith(UNKNOWN_CLUSTER, ProblemCode.NO_LEADER, TOO_MANY_WATCHERS)
                        .servedLocally(),
                Endpoint.post("route-reports/:stream", "Reports the drained servers on which a JDBC driver is idle")
                        .takes(
                                QueryParameter.number("sequence", "The sequence of the route that the driver follows."),
                                QueryParameter.text("idle", "A server, as host:port. May be repeated."))
                        .returnsNoContent()
                        .servedLocally()));
        if (hasRaft) {
            endpoints.addAll(raftEndpoints());
        }
        return endpoints;
    }

    private static List<Endpoint> raftEndpoints() {
        return List.of(
                Endpoint.get("raft", "This node's view of the Raft cluster").returns(RaftClusterDocument.class),
                withRaftDefaults(
                        Endpoint.post("raft/members", "Adds a learner that becomes a voter when it has caught up")
                                .takes(NewMember.class)),
                withRaftDefaults(Endpoint.delete("raft/members/:id", "Removes a member")),
                withRaftDefaults(Endpoint.post("raft/members/:id/promote", "Promotes a learner to voter immediately")),
                withRaftDefaults(
                        Endpoint.post("raft/members/:id/priority/:priority", "Sets a member's leader priority")),
                withRaftDefaults(Endpoint.post("raft/transfer", "Transfers leadership to the most up-to-date member")),
                withRaftDefaults(Endpoint.post("raft/transfer/:id", "Transfers leadership to the given member")),
                withRaftDefaults(Endpoint.post("raft/snapshot", "Takes a snapshot on this node")));
    }

    private static Endpoint withRaftDefaults(Endpoint endpoint) {
        return endpoint.returns(RaftChangeDocument.class)
                .mayFailWith(REFUSED_BY_STATE)
                .servedLocally();
    }
}
