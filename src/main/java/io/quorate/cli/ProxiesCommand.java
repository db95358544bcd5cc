package io.quorate.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.Tables.Column;
import io.quorate.cli.output.Style;
import io.quorate.cli.output.Style.Tone;
import io.quorate.client.ClusterProxy;
import io.quorate.client.Proxies;
import io.quorate.client.QuorateClient;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The {@code proxies} command. */
record ProxiesCommand(CommandArguments arguments, OutputMode mode, Style style) {

    private static final List<Column> COLUMNS = List.of(
            Column.of("CLUSTER", "cluster"),
            Column.of("PROXY", "name"),
            Column.of("TYPE", "type"),
            new Column("STATE", proxy -> proxy.path("condition").asText(), ProxiesCommand::tone),
            Column.of("WRITES TO", proxy -> servers(proxy.path("writers"))),
            Column.of("READS FROM", proxy -> servers(proxy.path("readers"))),
            Column.optional("PROBLEM", "problem"));

    CommandResult run(Proxies proxies) {
        List<ClusterProxy> list = QuorateClient.await(
                arguments.namedCluster().map(proxies::ofCluster).orElseGet(proxies::all));
        return CommandResult.success(
                Tables.list(list.stream().map(ClusterProxy::document).toList(), COLUMNS, mode, style));
    }

    private static Optional<Tone> tone(String condition) {
        return Optional.of(
                switch (condition) {
                    case "ok" -> Tone.GOOD;
                    case "held" -> Tone.WARNING;
                    default -> Tone.BAD;
                });
    }

    private static String servers(JsonNode servers) {
        if (!servers.isArray()) {
            return "unknown";
        }
        return servers.isEmpty()
                ? "none"
                : servers.valueStream().map(JsonNode::asText).collect(Collectors.joining(","));
    }
}
