package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;

/**
 * The expected outcome of one server's failure. A gate is a precondition of automatic recovery.
 *
 * @param code the diagnosis, as in {@link ClusterTree.Finding#code}
 * @param isSupposed true if the server has not failed, and this describes what would happen if it died now
 * @param isRepaired whether a recovery would start automatically
 * @param obstacle the first gate that blocks the recovery; empty if all gates pass
 * @param gates all gates, in the order of evaluation
 * @param successor the server that would be promoted; empty if there is no eligible candidate
 * @param losses one sentence for each set of transactions that the recovery is known to lose
 */
public record Outlook(
        ServerKey server,
        String code,
        boolean isSupposed,
        boolean isRepaired,
        Optional<Gate> obstacle,
        List<Gate> gates,
        Optional<ServerKey> successor,
        List<String> losses,
        JsonNode document) {

    public Outlook {
        gates = List.copyOf(gates);
        losses = List.copyOf(losses);
    }

    /**
     * One of the conditions that a recovery has to pass.
     *
     * @param name such as {@code downtime}
     * @param result {@code pass}, {@code fail}, {@code unknown}, or {@code not_reached} if an earlier gate decided
     * @param seen one sentence with the values that decided the result
     * @param setBy the configuration keys or the command that control the gate
     * @param remedy how to make the gate pass; empty if it passes, or if only waiting helps
     */
    public record Gate(String name, String result, String seen, Optional<String> setBy, Optional<String> remedy) {

        static Gate of(JsonNode json) {
            return new Gate(
                    json.path("gate").asText(),
                    json.path("result").asText(),
                    json.path("seen").asText(),
                    Fields.text(json.path("setBy")),
                    Fields.text(json.path("remedy")));
        }
    }

    static Outlook of(JsonNode json) {
        List<Gate> gates = Fields.list(json.path("checks"), Gate::of);
        Optional<String> obstacle = Fields.text(json.path("obstacle"));
        return new Outlook(
                ServerKey.parse(json.path("instance").asText()),
                json.path("code").asText(),
                json.path("isSupposed").asBoolean(),
                json.path("isRepaired").asBoolean(),
                gates.stream()
                        .filter(gate -> obstacle.filter(gate.name()::equals).isPresent())
                        .findFirst(),
                gates,
                Fields.text(json.path("successor")).map(ServerKey::parse),
                Fields.texts(json.path("losses")),
                json);
    }
}
