package io.quorate.app.command;

import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.config.Configuration;
import io.quorate.config.keys.ClassificationKeys;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.model.InstanceKey;
import io.quorate.setup.FileChanges;
import io.quorate.setup.ServerPlaces;
import io.quorate.setup.SetupFolder;
import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;

/** Finds out where the servers of {@code quorate prepare} are, and tells the nodes. */
final class DataCenterDialog {

    private final ServerPlaces places = new ServerPlaces();

    /** The servers whose data center the configuration wants and cannot tell. */
    private final List<InstanceKey> unplaced;

    /** @param arguments one for each server, as {@code SERVER} or {@code SERVER=DATACENTER} */
    DataCenterDialog(
            List<String> arguments, List<InstanceKey> servers, Configuration config, MySqlSettings.Probing probing) {
        for (int i = 0; i < servers.size(); i++) {
            String[] parts = arguments.get(i).split("=", 2);
            if (parts.length == 2) {
                places.put(servers.get(i), parts[1]);
            }
        }
        boolean isWanted = DurabilityKeys.policyIn(config).prefersRemote()
                && config.get(ClassificationKeys.DETECT_DATA_CENTER_QUERY).isEmpty()
                && probing.dataCenter().isEmpty();
        this.unplaced = servers.stream()
                .filter(server -> isWanted
                        && !places.has(server)
                        && probing.listedDataCenter(server).isEmpty())
                .toList();
    }

    /** An empty answer ends the questions. */
    void ask(Console console) {
        if (!unplaced.isEmpty()) {
            console.printf("%s%n", ServerPlaces.COST);
        }
        for (InstanceKey server : unplaced) {
            String answer = console.readLine("Data center of %s [skip]: ", server);
            if (answer == null || answer.isBlank()) {
                return;
            }
            places.put(server, answer.strip());
        }
    }

    /** Without a set-up folder, prints the entries instead. */
    void save(Optional<SetupFolder> folder, PrintWriter out) throws IOException {
        if (unplaced.stream().anyMatch(server -> !places.has(server))) {
            out.println("\nNote: If the servers are in several data centers, name each as HOST=DATACENTER. "
                    + ServerPlaces.COST);
        }
        if (places.isEmpty()) {
            return;
        }
        if (folder.isEmpty()) {
            out.println("\nAdd these entries to every node's configuration, and reload the nodes:\n" + places.text());
            return;
        }
        FileChanges.Result result = places.save(folder.get());
        if (!result.replaced().isEmpty()) {
            out.println();
            result.replacementNotice().forEach(out::println);
            out.println("If the nodes are running, copy their configurations and reload them. " + ServerPlaces.COST);
        }
    }
}
