package io.quorate.app.soak;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.demo.sandbox.SandboxServer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The response of the {@code readiness} endpoint before the fault. */
record ReadinessPrediction(JsonNode summary) {

    boolean isReady() {
        return summary.path("state").asText().equals("ready");
    }

    /** Whether the server is the successor or one of the stated alternatives. */
    boolean listsAsSuccessor(SandboxServer server) {
        List<String> successors =
                new ArrayList<>(List.of(summary.path("successor").asText()));
        summary.path("alternativeSuccessors").forEach(alternative -> successors.add(alternative.asText()));
        return successors.contains(server.key().toString());
    }

    /** Whether a warning names both the server and the variable. */
    boolean warnsOf(SandboxServer server, String variable) {
        return summary.path("warnings").findValuesAsText("sentence").stream()
                .anyMatch(warning -> warning.contains(server.key().toString()) && warning.contains(variable));
    }

    /**
     * {@code semi_sync_fallback} counts as no loss, because in this test semi-sync never times out before the fault.
     */
    boolean promisesNoLoss() {
        return Set.of("none", "semi_sync_fallback")
                .contains(summary.path("maxLoss").asText());
    }

    /**
     * Whether the prediction allows losing transactions that only non-donors received. A non-donor is a filtered,
     * incomplete or multi-source replica, from which the successor cannot catch up. A prediction of no loss also
     * allows this, because it covers only acknowledged commits, and non-donors send no acknowledgements.
     */
    boolean allowsLossOfNonDonorTransactions() {
        return promisesNoLoss() || summary.path("maxLoss").asText().equals("unreceived_by_donors");
    }
}
