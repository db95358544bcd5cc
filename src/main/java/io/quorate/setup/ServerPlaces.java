package io.quorate.setup;

import io.quorate.config.keys.ClassificationKeys;
import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;

/** The data centers that an operator names for servers, as entries of {@code DataCenters}. */
public final class ServerPlaces {

    /** What an operator should know before naming them. */
    public static final String COST = "With data centers, a commit waits for a replica in another one. The cluster then"
            + " survives the loss of any one, and each commit takes one round trip longer.";

    private final Map<String, String> entries = new LinkedHashMap<>();

    /** @throws IllegalArgumentException if the name is invalid */
    public void put(InstanceKey server, String dataCenter) {
        entries.put(server.toUriAuthority(), NodeName.dataCenter(dataCenter, server + "=" + dataCenter));
    }

    public boolean has(InstanceKey server) {
        return entries.containsKey(server.toUriAuthority());
    }

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    /** The key with these entries, as it stands in a configuration file. */
    public String text() {
        return ConfigText.json(ClassificationKeys.DATA_CENTERS.name()) + ": " + ConfigText.json(entries);
    }

    /** Adds the entries to every node's configuration. */
    public FileChanges.Result save(SetupFolder folder) throws IOException {
        FileChanges changes = new FileChanges(folder);
        for (String node : folder.nodes()) {
            folder.requireValid(node);
            ConfigText text = ConfigText.read(folder.configuration(node));
            for (Map.Entry<String, String> entry : entries.entrySet()) {
                text = text.withEntry(ClassificationKeys.DATA_CENTERS, entry.getKey(), entry.getValue());
            }
            changes.put(folder.configuration(node), text.text());
        }
        return changes.write();
    }
}
