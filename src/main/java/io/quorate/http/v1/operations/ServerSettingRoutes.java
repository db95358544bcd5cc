package io.quorate.http.v1.operations;

import io.quorate.http.ApiRequest;
import io.quorate.operations.plan.Step.SetSemiSync.Side;
import io.quorate.operations.plan.server.EndQuery;
import io.quorate.operations.plan.server.FlushLogs;
import io.quorate.operations.plan.server.FlushLogsUntil;
import io.quorate.operations.plan.server.PurgeLogs;
import io.quorate.operations.plan.server.SwitchReadOnly;
import io.quorate.operations.plan.server.SwitchSemiSync;
import java.util.Optional;

/** Switches of one server, its binary logs, its queries. */
public final class ServerSettingRoutes {

    private final OperationEndpoints endpoints;

    public ServerSettingRoutes(OperationEndpoints endpoints) {
        this.endpoints = endpoints;
    }

    public void add() {
        for (String source : new String[] {"master", "source"}) {
            addSemiSync("enable-semi-sync-" + source + "/:host/:port", Side.SOURCE, true);
            addSemiSync("disable-semi-sync-" + source + "/:host/:port", Side.SOURCE, false);
        }
        addSemiSync("enable-semi-sync-replica/:host/:port", Side.REPLICA, true);
        addSemiSync("disable-semi-sync-replica/:host/:port", Side.REPLICA, false);
        endpoints.add(
                (r, k) -> new SwitchReadOnly(k.own(), true),
                endpoints.instance("Server set as read-only: %s"),
                "set-read-only/:host/:port");
        endpoints.add(
                (r, k) -> new SwitchReadOnly(k.own(), false),
                endpoints.instance("Server set as writeable: %s"),
                "set-writeable/:host/:port");
        endpoints.add(
                (r, k) -> new FlushLogs(k.own(), 1),
                endpoints.instance("Binary logs flushed on: %s"),
                "flush-binary-logs/:host/:port");
        endpoints.add(
                (r, k) -> new FlushLogsUntil(k.own(), r.path("logFile").strip()),
                endpoints.instance("Binary logs flushed on: %s"),
                "flush-binary-logs/:host/:port/:logFile");
        endpoints.add(
                (r, k) -> new PurgeLogs(k.own(), file(r), r.query("force").equals("true")),
                endpoints.instance("Binary logs purged on: %s"),
                "purge-binary-logs/:host/:port/:logFile");
        endpoints.add(
                (r, k) -> new EndQuery(k.own(), r.integer("process")),
                endpoints.instance("Query killed on: %s"),
                "kill-query/:host/:port/:process");
    }

    private void addSemiSync(String pattern, Side side, boolean on) {
        String what = "semi-sync " + (side == Side.SOURCE ? "master" : "replica") + (on ? " enabled" : " disabled");
        endpoints.add((r, k) -> new SwitchSemiSync(k.own(), side, on), endpoints.instance(what + " on %s"), pattern);
    }

    private static Optional<String> file(ApiRequest request) {
        String name = request.path("logFile").strip();
        return name.equals("latest") ? Optional.empty() : Optional.of(name);
    }
}
