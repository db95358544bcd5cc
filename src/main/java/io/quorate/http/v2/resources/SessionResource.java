package io.quorate.http.v2.resources;

import io.quorate.api.v2.SessionDocument;
import io.quorate.http.HttpSettings;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Reply;
import io.quorate.service.port.LocalMember;
import io.quorate.service.port.Ports;
import java.util.List;

/** The caller's permissions and the display settings, for the web UI. */
record SessionResource(HttpSettings.WebUi webUiSettings, Ports ports) {

    List<Endpoint> endpoints() {
        return List.of(Endpoint.get("session", "The caller's permissions and this node's display settings")
                .returns(SessionDocument.class)
                .servedLocally()
                .handledBy(call -> Reply.of(new SessionDocument(
                        call.user(),
                        call.mayWrite(),
                        ports.localMember().filter(LocalMember::isRaft).isPresent(),
                        webUiSettings.message(),
                        webUiSettings.hiddenHostText()))));
    }
}
