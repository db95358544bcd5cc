package io.quorate.http.v2.resources;

import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Reply;
import io.quorate.service.api.v2.AlertTestDocument;
import io.quorate.service.port.AlertCommands;
import java.util.List;

/** Tests the receivers of alerts. */
record AlertResource(AlertCommands alerts) {

    List<Endpoint> endpoints() {
        return List.of(Endpoint.post("alerts/test", "Sends a test alert to each receiver")
                .returns(AlertTestDocument.class)
                .handledAsyncBy(call -> alerts.test().thenApply(results -> Reply.of(AlertTestDocument.of(results)))));
    }
}
