package io.quorate.service.backup;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecordChange.PutEntry;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.consensus.statemachine.tags.TagText;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecordEntry;
import io.quorate.model.ServerRecord;
import io.quorate.model.copy.LastCopy;
import io.quorate.model.copy.PendingCopy;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Restores the operators' tags, and those entries of the servers' records that {@link ReservedTags} allows. */
final class TagRestore {

    private static final String KIND = "tags";
    private static final String NOT_RESUMED = "unfinished when the backup was taken; not resumed after the restore";

    private record Tag(InstanceKey server, String name) {}

    private final RestorePlan plan;

    TagRestore(RestorePlan plan) {
        this.plan = plan;
    }

    void addTags() {
        for (InstanceKey server : plan.savedState.taggedServers()) {
            plan.savedState
                    .tagsOf(server)
                    .forEach((name, text) -> ReservedTags.find(name)
                            .filter(_ -> !plan.currentState.tagsOf(server).containsKey(name))
                            .flatMap(row -> restoration(server, row, text))
                            .ifPresent(change -> {
                                plan.add(change);
                                plan.countRestored(KIND, 1);
                            }));
        }
        plan.reconcile(
                KIND,
                operatorsTags(plan.savedState),
                operatorsTags(plan.currentState),
                (tag, value) -> new MetadataChange.PutTag(tag.server(), tag.name(), value),
                tag -> new MetadataChange.DeleteTag(tag.server(), tag.name()));
    }

    /** For a log that stores entries as tags. A tag cannot hold every part of every entry. */
    void reportShortenedEntries() {
        for (Change change : plan.changes()) {
            if (change instanceof PutEntry put
                    && put.forOlderNodes() instanceof MetadataChange.PutTag tag
                    && !TagText.parse(tag.name(), tag.value()).equals(Optional.of(put.entry()))) {
                plan.omit("The tag " + tag.name() + " of " + tag.key()
                        + " is restored without its details, because not every node"
                        + " supports log format 9; finish the upgrade, remove the tag and restore again");
            }
        }
    }

    private Optional<? extends Change> restoration(InstanceKey server, ReservedTags.Row row, String text) {
        ServerRecord saved = plan.savedState.recordOf(server);
        return switch (row.onRestore()) {
            case ADD ->
                Optional.of(TagText.parse(row.name(), text)
                        .flatMap(_ -> saved.get(row.type()))
                        .<Change>map(entry -> new PutEntry(server, Optional.empty(), entry))
                        .orElseGet(() -> new MetadataChange.PutTag(server, row.name(), text)));
            case ADD_AS_FAILED_COPY ->
                saved.get(PendingCopy.class)
                        .flatMap(copy -> asFailedCopy(server, copy))
                        .map(copy -> new PutEntry(server, Optional.empty(), copy));
            case DROP -> {
                plan.warn("The tag " + row.name() + " of " + server + " is not restored, because it records"
                        + " unfinished work; check that server. The value was '" + text + "'");
                yield Optional.empty();
            }
        };
    }

    /** Empty if the current state shows that this copy, or a later one, has finished. */
    private Optional<RecordEntry> asFailedCopy(InstanceKey server, PendingCopy saved) {
        // The time of an unreadable record is unknown.
        boolean hasFinished = plan.currentState
                .recordOf(server)
                .get(LastCopy.class)
                .filter(last -> !saved.request().startedAt().equals(Instant.EPOCH)
                        && !last.copy()
                                .request()
                                .startedAt()
                                .isBefore(saved.request().startedAt()))
                .isPresent();
        if (hasFinished) {
            return Optional.empty();
        }
        plan.warn("The copy to " + server + " was " + NOT_RESUMED + ". The server cannot be promoted until you rebuild"
                + " it, or check its data and remove its tag " + PendingCopy.TAG);
        return Optional.of(
                saved.phase() == PendingCopy.Phase.FAILED
                        ? saved
                        : saved.withError(PendingCopy.Phase.FAILED, NOT_RESUMED));
    }

    private static Map<Tag, String> operatorsTags(ReplicatedState state) {
        Map<Tag, String> allTags = new LinkedHashMap<>();
        state.metadata()
                .storedTags()
                .forEach((server, tags) -> tags.forEach((name, value) -> allTags.put(new Tag(server, name), value)));
        allTags.keySet().removeIf(tag -> ReservedTags.contains(tag.name()));
        return allTags;
    }
}
