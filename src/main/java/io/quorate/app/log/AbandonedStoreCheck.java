package io.quorate.app.log;

import io.quorate.app.process.ErrorText;
import io.quorate.config.Configuration;
import io.quorate.config.Finding;
import io.quorate.config.Finding.Severity;
import io.quorate.config.keys.BackendKeys;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks at start-up whether a change of {@code BackendDB} or {@code RaftEnabled} would leave the node's existing state
 * behind in another store. The check makes blocking database calls, and changes nothing.
 */
public final class AbandonedStoreCheck {

    private static final String MANUAL_REFERENCE = " (docs/backup.md, \"Changing the mode or the backend\")";

    /**
     * For each database, the journal streams that contain data. An empty {@code Optional} means that the database could
     * not be read.
     */
    private final Map<String, Optional<Set<String>>> streamsByDatabase = new HashMap<>();

    private final List<Finding> unreadableDatabaseWarnings = new ArrayList<>();

    private AbandonedStoreCheck() {}

    /** Reports an error if the node would start a new store although another store in its configuration holds state. */
    public static List<Finding> check(Configuration configuration) {
        return new AbandonedStoreCheck().findings(configuration);
    }

    private List<Finding> findings(Configuration configuration) {
        StoreLocation configuredStore = new StoreLocation(configuration);
        Optional<Boolean> configuredStoreHasData =
                readUsedStreams(configuredStore).map(configuredStore::hasStreamIn);
        if (configuredStoreHasData.isEmpty()) {
            // The configured store cannot be read. The node reports the cause itself when it opens the journal.
            return List.of();
        }
        String otherStores = configuredStore.alternatives().stream()
                .filter(otherStore -> readUsedStreams(otherStore)
                        .filter(otherStore::hasStreamIn)
                        .isPresent())
                .map(StoreLocation::toString)
                .collect(Collectors.joining(" and "));
        boolean isNewStoreAllowed = configuration.get(BackendKeys.START_WITH_NEW_STORE);
        List<Finding> findings = new ArrayList<>();
        if (!configuredStoreHasData.get()) {
            findings.addAll(unreadableDatabaseWarnings);
            findings.add(newStoreFinding(configuredStore, otherStores, isNewStoreAllowed));
            return List.copyOf(findings);
        }
        if (!otherStores.isEmpty()) {
            findings.add(finding(
                    Severity.WARNING,
                    "the node uses " + configuredStore + " and ignores the state in " + otherStores
                            + ". If that state is newer, stop the node and migrate that state" + MANUAL_REFERENCE));
        }
        if (isNewStoreAllowed) {
            findings.add(finding(Severity.WARNING, "StartWithNewStore is no longer needed; remove it"));
        }
        return List.copyOf(findings);
    }

    private static Finding newStoreFinding(StoreLocation configuredStore, String otherStores, boolean isAllowed) {
        if (otherStores.isEmpty()) {
            return finding(
                    Severity.NOTE,
                    "the store is new. If this node ran before with another database or mode, move its state"
                            + MANUAL_REFERENCE);
        }
        String problem = "the store in " + configuredStore + " is new, and lacks the servers, downtimes and fences in "
                + otherStores;
        return isAllowed
                ? finding(Severity.WARNING, problem + ". To bring them back, run \"quorate restore FILE\"")
                : finding(
                        Severity.ERROR,
                        problem + ". Start the node with its previous settings and run \"quorate backup FILE\". Then"
                                + " start it with the new settings and \"StartWithNewStore\": true, and run \"quorate"
                                + " restore FILE\". If that state is not needed, just set StartWithNewStore"
                                + MANUAL_REFERENCE);
    }

    private Optional<Set<String>> readUsedStreams(StoreLocation location) {
        return streamsByDatabase.computeIfAbsent(location.database(), database -> {
            try {
                return Optional.of(location.usedStreams());
            } catch (SQLException | IllegalArgumentException e) {
                unreadableDatabaseWarnings.add(finding(
                        Severity.WARNING,
                        "cannot check whether " + database + " holds earlier state of this node: "
                                + ErrorText.of(e).lines().findFirst().orElse("")));
                return Optional.empty();
            }
        });
    }

    private static Finding finding(Severity severity, String message) {
        return new Finding(severity, Optional.empty(), Optional.empty(), message);
    }
}
