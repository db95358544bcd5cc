package io.quorate.http.v2.resources;

import io.quorate.api.v2.SessionDocument;
import io.quorate.http.Settings;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Reply;
import io.quorate.service.port.Ports;
import java.util.List;

/** Tells a user interface who the caller is and what to offer. */
record SessionResource(Settings.WebUi display, Ports ports) {

    List<Endpoint> endpoints() {
        return List.of(Endpoint.get("session", "The caller's permissions and this node's display settings")
                .answers(SessionDocument.class)
                .here()
                .by(call -> Reply.of(new SessionDocument(
                        call.user(),
                        call.mayWrite(),
                        ports.seat().isPresent(),
                        display.message(),
                        display.hiddenHostText()))));
    }
}
