package io.quorate.service;

import io.quorate.api.v2.ProblemCode;
import io.quorate.model.InstanceKey;
import io.quorate.operations.plan.Cause;
import io.quorate.statemachine.ClusterState;
import io.quorate.statemachine.NoteChange;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Tags on servers. A server need not be known yet. */
public record Tags(FleetLookup fleet, Changes changes) {

    public SortedMap<String, String> of(InstanceKey key) {
        return fleet.state().notes().tags().getOrDefault(key, Collections.emptySortedMap());
    }

    /** The tagged servers that match every selector. */
    public List<InstanceKey> matching(List<TagSelector> selectors) {
        return fleet.state().notes().tags().entrySet().stream()
                .filter(entry -> selectors.stream().allMatch(tag -> tag.isOn(entry.getValue())))
                .map(Map.Entry::getKey)
                .toList();
    }

    public CompletionStage<ClusterState> put(Requester by, InstanceKey key, String name, String value) {
        return changes.propose(by, new NoteChange.PutTag(key, name, value));
    }

    public CompletionStage<ClusterState> remove(Requester by, InstanceKey key, String name) {
        return changes.propose(by, new NoteChange.DeleteTag(key, name));
    }

    /** Removes the tag from the matching servers within the scope, and returns them. */
    public CompletionStage<List<InstanceKey>> removeMatching(
            Requester by, TagSelector tag, Predicate<InstanceKey> scope) {
        if (tag.isNegated()) {
            throw new Rejected(ProblemCode.INVALID_PARAMETER, "A negated tag cannot be removed: '" + tag + "'")
                    .because(Cause.NEGATED_TAG.of());
        }
        List<InstanceKey> keys = matching(List.of(tag)).stream().filter(scope).toList();
        List<NoteChange.DeleteTag> deletions = keys.stream()
                .map(key -> new NoteChange.DeleteTag(key, tag.name()))
                .toList();
        return changes.proposeAll(by, deletions).thenApply(count -> keys);
    }
}
