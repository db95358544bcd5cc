package io.quorate.http.v1.admin;

import io.quorate.http.ApiResponse;
import io.quorate.http.routing.EndpointTable;
import java.util.List;

/** The paths of orchestrator-agent, which all respond that agents are not supported. */
public final class AgentRoutes {

    private static final List<String> PATTERNS = List.of(
            "agents",
            "agent/:host",
            "agent-umount/:host",
            "agent-mount/:host",
            "agent-create-snapshot/:host",
            "agent-removelv/:host",
            "agent-mysql-stop/:host",
            "agent-mysql-start/:host",
            "agent-seed/:targetHost/:sourceHost",
            "agent-active-seeds/:host",
            "agent-recent-seeds/:host",
            "agent-seed-details/:seedId",
            "agent-seed-states/:seedId",
            "agent-abort-seed/:seedId",
            "agent-custom-command/:host/:command",
            "seeds");

    private AgentRoutes() {}

    public static void addTo(EndpointTable table) {
        PATTERNS.forEach(pattern -> table.privilegedRead(pattern, request -> unsupportedResponse()));
    }

    private static ApiResponse unsupportedResponse() {
        return ApiResponse.error(
                "Agents not served: orchestrator-agent is not supported; clone servers with the CLONE plugin, XtraBackup or mariabackup instead");
    }
}
