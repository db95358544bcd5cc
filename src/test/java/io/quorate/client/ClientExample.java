package io.quorate.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The example of docs/reference/java-client.md. */
final class ClientExample {

    private ClientExample() {}

    static List<String> run(ClientSettings settings) {
        List<String> said = new ArrayList<>();
        // example begins
        QuorateClient quorate = QuorateClient.of(settings);

        for (Cluster cluster : quorate.clusters().all().join()) {
            said.add(cluster.alias() + ": " + cluster.servers() + " servers");
        }
        for (Diagnosis diagnosis : quorate.clusters().diagnoses().join()) {
            said.add(diagnosis.server() + ": " + diagnosis.description());
        }

        ServerKey replica = ServerKey.parse("db2:3306");
        quorate.notes()
                .beginDowntime(replica, "me", "new disk", Duration.ofMinutes(30))
                .thenAccept(done -> said.add(replica + " is downtimed"))
                .join();

        try {
            QuorateClient.await(quorate.operations().relocate(ServerKey.parse("db3"), replica));
        } catch (QuorateException.Refused no) {
            said.add("Refused: " + no.getMessage());
        } catch (QuorateException.OutcomeUnknown perhaps) {
            said.add("Look at the topology before trying again: " + perhaps.getMessage());
        }
        // example ends
        return said;
    }
}
