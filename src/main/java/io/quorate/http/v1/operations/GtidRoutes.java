package io.quorate.http.v1.operations;

import io.quorate.api.Json;
import io.quorate.http.Answer;
import io.quorate.http.ApiRequest;
import io.quorate.http.BadRequest;
import io.quorate.http.routing.EndpointTable;
import io.quorate.model.gtid.GtidSyntaxException;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.gtid.DisableGtid;
import io.quorate.operations.plan.gtid.EnableGtid;
import io.quorate.operations.plan.gtid.ForgetErrant;
import io.quorate.operations.plan.gtid.InjectErrant;
import io.quorate.operations.plan.gtid.RestoreHistory;
import io.quorate.service.port.Ports;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Global transaction ids: using them or not, and those that nobody else has. */
public final class GtidRoutes {

    /** One request must not keep a server busy for hours. */
    private static final int MOST_INJECTED = 100_000;

    private final OperationEndpoints endpoints;
    private final Ports ports;

    public GtidRoutes(OperationEndpoints endpoints, Ports ports) {
        this.endpoints = endpoints;
        this.ports = ports;
    }

    public void add(EndpointTable table) {
        endpoints.add(
                (r, k) -> new EnableGtid(k.own()), endpoints.instance("Enabled GTID on %s"), "enable-gtid/:host/:port");
        endpoints.add(
                (r, k) -> new DisableGtid(k.own()),
                endpoints.instance("Disabled GTID on %s"),
                "disable-gtid/:host/:port");
        endpoints.add(
                GtidRoutes::forget,
                endpoints.instance("Removed errant GTID on %s and issued RESET MASTER"),
                "gtid-errant-reset-master/:host/:port");
        endpoints.add(
                (r, k) -> new InjectErrant(k.own(), limit(r)),
                endpoints.instance("Have injected the errant transactions of %s as empty ones on its master"),
                "gtid-errant-inject-empty/:host/:port");
        table.ask("locate-gtid-errant/:host/:port", this::locate);
    }

    private static Operation forget(ApiRequest request, OperationEndpoints.Keys keys) {
        String kept = request.query("keep");
        if (kept.isEmpty()) {
            return new ForgetErrant(keys.own());
        }
        try {
            return new RestoreHistory(keys.own(), OracleGtidSet.parse(kept));
        } catch (GtidSyntaxException e) {
            throw new BadRequest("Invalid keep: " + e.getMessage());
        }
    }

    private static int limit(ApiRequest request) {
        String text = request.query("limit");
        if (text.isEmpty()) {
            return InjectErrant.USUAL_LIMIT;
        }
        Optional<Long> limit = request.asInteger(text).filter(n -> n > 0 && n <= MOST_INJECTED);
        return limit.orElseThrow(() ->
                        new BadRequest("Invalid limit: '" + text + "' is not a number from 1 to " + MOST_INJECTED))
                .intValue();
    }

    private CompletionStage<Answer> locate(ApiRequest request) {
        return endpoints
                .keys(request)
                .thenCompose(keys -> ports.operations().questions().errantLogs(keys.own()))
                .thenApply(checked -> checked.value()
                        .map(GtidRoutes::located)
                        .orElseGet(() -> Answer.error(checked.refusal()
                                .map(refusal -> refusal.sentence())
                                .orElse(""))));
    }

    private static Answer located(List<String> files) {
        return Answer.ok("located errant GTID in " + files.size() + " binary logs", Json.strings(files));
    }
}
