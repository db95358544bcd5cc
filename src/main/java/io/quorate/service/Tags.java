package io.quorate.service;

import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.operations.plan.Cause;
import io.quorate.model.InstanceKey;
import io.quorate.service.api.v2.ProblemCode;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Manages the tags of servers. A tag can also be set on a server that has not been discovered yet. */
public record Tags(FleetLookup fleet, Changes changes) {

    /** Describes a valid name; follows the word "expected" in an error message. */
    public static final String NAME_RULE = "1 to 128 characters, excluding whitespace and = , ~ !";

    public static final int MAX_VALUE_LENGTH = 1_024;

    /** Excludes the characters that have a meaning in tag filters. */
    private static final Pattern NAME = Pattern.compile("[^\\s=,~!]{1,128}");

    public static boolean isValidName(String name) {
        return NAME.matcher(name).matches();
    }

    public SortedMap<String, String> of(InstanceKey key) {
        return fleet.state().tagsOf(key);
    }

    /** The tagged servers that match every selector. */
    public List<InstanceKey> matching(List<TagSelector> selectors) {
        ReplicatedState state = fleet.state();
        return state.taggedServers().stream()
                .filter(server -> selectors.stream().allMatch(selector -> selector.matches(state.tagsOf(server))))
                .toList();
    }

    public CompletionStage<ReplicatedState> put(Requester requester, InstanceKey key, String name, String value) {
        return changes.propose(requester, new MetadataChange.PutTag(key, name, value));
    }

    public CompletionStage<ReplicatedState> remove(Requester requester, InstanceKey key, String name) {
        return changes.propose(requester, new MetadataChange.DeleteTag(key, name));
    }

    /** Removes the tag from the servers that match both the selector and {@code scope}, and returns those servers. */
    public CompletionStage<List<InstanceKey>> removeMatching(
            Requester requester, TagSelector selector, Predicate<InstanceKey> scope) {
        if (selector.isNegated()) {
            throw new Rejected(ProblemCode.INVALID_PARAMETER, "A negated tag cannot be removed: '" + selector + "'")
                    .because(Cause.NEGATED_TAG.of());
        }
        List<InstanceKey> keys =
                matching(List.of(selector)).stream().filter(scope).toList();
        List<MetadataChange.DeleteTag> deletions = keys.stream()
                .map(key -> new MetadataChange.DeleteTag(key, selector.name()))
                .toList();
        return changes.proposeAll(requester, deletions).thenApply(count -> keys);
    }
}
