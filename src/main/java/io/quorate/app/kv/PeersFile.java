package io.quorate.app.kv;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/**
 * {@code peers.json}: the last known node IDs of the Raft cluster. A node contacts these peers before it starts a new
 * cluster.
 */
public final class PeersFile {

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path file;

    public PeersFile(Path folder) {
        this.file = folder.resolve("peers.json");
    }

    /** Returns an empty list if the file does not exist. */
    public List<String> read() throws IOException {
        try {
            return List.of(JSON.readValue(Files.readString(file), String[].class));
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (JsonProcessingException e) {
            throw new IOException(file + " is not a JSON list of node IDs: " + e.getOriginalMessage(), e);
        }
    }

    /** Replaces the file atomically. */
    public void write(List<String> nodeIds) throws IOException {
        Path tempFile = file.resolveSibling("peers.json.new");
        Files.writeString(tempFile, JSON.writeValueAsString(nodeIds));
        Files.move(tempFile, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Extracts the HTTP address from a node ID. */
    public static String httpAddressOf(String nodeId) {
        int comma = nodeId.indexOf(',');
        return comma < 0 ? nodeId : nodeId.substring(0, comma);
    }
}
