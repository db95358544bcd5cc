package io.quorate.service.backup;

import static io.quorate.service.backup.RestorePlan.filterEntries;

import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.operations.plan.provision.PendingCopy;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReservedTags;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Restores the operators' tags, and those of Quorate's own tags that {@link ReservedTags} allows. */
final class TagRestore {

    private static final String KIND = "tags";
    private static final String NOT_RESUMED = "unfinished when the backup was taken; not resumed after the restore";

    private record Tag(InstanceKey server, String name) {}

    private final RestorePlan plan;
    private final Map<Tag, String> savedTags;
    private final Map<Tag, String> currentTags;

    TagRestore(RestorePlan plan) {
        this.plan = plan;
        this.savedTags = tagsOf(plan.savedState);
        this.currentTags = tagsOf(plan.currentState);
    }

    void addTags() {
        savedTags.forEach((tag, value) -> ReservedTags.find(tag.name())
                .filter(row -> !currentTags.containsKey(tag))
                .flatMap(row -> valueToRestore(row, tag, value))
                .ifPresent(restoredValue -> {
                    plan.add(new MetadataChange.PutTag(tag.server(), tag.name(), restoredValue));
                    plan.countRestored(KIND, 1);
                }));
        plan.reconcile(
                KIND,
                withoutReserved(savedTags),
                withoutReserved(currentTags),
                (tag, value) -> new MetadataChange.PutTag(tag.server(), tag.name(), value),
                tag -> new MetadataChange.DeleteTag(tag.server(), tag.name()));
    }

    private Optional<String> valueToRestore(ReservedTags.Row row, Tag tag, String value) {
        return switch (row.onRestore()) {
            case ADD -> Optional.of(value);
            case ADD_AS_FAILED_COPY -> asFailedCopy(tag.server(), value);
            case DROP -> {
                plan.warn("The tag " + tag.name() + " of " + tag.server() + " is not restored, because it records"
                        + " unfinished work; check that server. The value was '" + value + "'");
                yield Optional.empty();
            }
        };
    }

    /** Empty if the current state shows that this copy, or a later one, has finished. */
    private Optional<String> asFailedCopy(InstanceKey server, String value) {
        Optional<PendingCopy> copy = PendingCopy.parse(value);
        if (copy.filter(saved -> hasFinishedCopySince(server, saved)).isPresent()) {
            return Optional.empty();
        }
        plan.warn("The copy to " + server + " was " + NOT_RESUMED + ". The server cannot be promoted until you rebuild"
                + " it, or check its data and remove its tag " + PendingCopy.TAG);
        // Any value keeps the server from being promoted, so an unreadable record is replaced and not dropped.
        return Optional.of(copy.map(saved -> saved.withError(
                        PendingCopy.Phase.FAILED,
                        saved.phase() == PendingCopy.Phase.FAILED ? saved.error() : NOT_RESUMED))
                .map(PendingCopy::toTag)
                .orElse(NOT_RESUMED));
    }

    private boolean hasFinishedCopySince(InstanceKey server, PendingCopy saved) {
        return Optional.ofNullable(currentTags.get(new Tag(server, PendingCopy.FINISHED_TAG)))
                .flatMap(PendingCopy::parse)
                .filter(finished ->
                        !finished.request().startedAt().isBefore(saved.request().startedAt()))
                .isPresent();
    }

    private static Map<Tag, String> withoutReserved(Map<Tag, String> tags) {
        return filterEntries(tags, (tag, value) -> !ReservedTags.contains(tag.name()));
    }

    private static Map<Tag, String> tagsOf(ReplicatedState state) {
        Map<Tag, String> allTags = new LinkedHashMap<>();
        state.metadata()
                .tags()
                .forEach((server, tags) -> tags.forEach((name, value) -> allTags.put(new Tag(server, name), value)));
        return allTags;
    }
}
