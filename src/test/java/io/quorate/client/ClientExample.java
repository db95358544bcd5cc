package io.quorate.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The example in docs/reference/java-client.md. */
final class ClientExample {

    private ClientExample() {}

    static List<String> run(ClientSettings settings) {
        List<String> output = new ArrayList<>();
        // example begins
        QuorateClient quorate = QuorateClient.of(settings);

        for (Cluster cluster : quorate.clusters().all().join()) {
            output.add(cluster.alias() + ": " + cluster.servers() + " servers");
        }
        for (Diagnosis diagnosis : quorate.clusters().diagnoses().join()) {
            output.add(diagnosis.server() + ": " + diagnosis.description());
        }

        ServerKey replica = ServerKey.parse("db2:3306");
        quorate.notes()
                .beginDowntime(replica, "me", "new disk", Duration.ofMinutes(30))
                .thenAccept(done -> output.add(replica + " is downtimed"))
                .join();

        try {
            QuorateClient.await(quorate.operations().relocate(ServerKey.parse("db3"), replica));
        } catch (QuorateException.Refused refusal) {
            output.add("Refused: " + refusal.getMessage());
        } catch (QuorateException.OutcomeUnknown e) {
            output.add("Check the topology before retrying: " + e.getMessage());
        }
        // example ends
        return output;
    }
}
