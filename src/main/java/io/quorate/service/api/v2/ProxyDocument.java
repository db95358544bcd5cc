package io.quorate.service.api.v2;

import io.quorate.model.InstanceKey;
import io.quorate.model.proxies.ProxyStatus;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

@ApiDoc("This node's latest check of one proxy for one cluster.")
public record ProxyDocument(
        @ApiDoc("The cluster's alias.") String cluster,
        String name,
        String type,
        @ApiDoc("The proxy's administrative interface.") String address,

        @ApiDoc("Where applications connect to write; null if it is not configured.")
        Optional<String> writerAddress,

        @ApiDoc("ok: writes go to the primary only. held: new writer connections wait for a takeover. misrouted: writes"
                + " do not go to exactly the primary. failing: the proxy does not answer, or refuses commands.")
        ProxyStatus.Condition condition,

        @ApiDoc("The servers that get writes; null if the proxy could not be read.")
        Optional<List<String>> writers,

        @ApiDoc("The servers that get reads; null if the proxy could not be read.")
        Optional<List<String>> readers,

        Optional<String> problem,
        @ApiDoc("When the proxy entered its condition.") Instant since,
        Instant checkedAt) {

    public static ProxyDocument of(ProxyStatus status) {
        return new ProxyDocument(
                status.cluster(),
                status.name(),
                status.type(),
                status.address(),
                status.writerAddress(),
                status.condition(),
                status.state().map(state -> names(state.writers())),
                status.state().map(state -> names(state.readers())),
                status.problem(),
                status.since(),
                status.checkedAt());
    }

    private static List<String> names(List<InstanceKey> servers) {
        return servers.stream().map(InstanceKey::toString).toList();
    }
}
