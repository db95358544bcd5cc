package io.quorate.adapters.hooks;

import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The hook input after a replica and its source have swapped roles. Both servers are passed as {@code host:port}, in
 * {@code $1} and {@code $2} and in environment variables. Placeholders are not replaced.
 *
 * @param uid the UID of the recovery, or a random ID if an operator requested the swap
 * @param promoted the new source
 * @param demoted the new replica
 */
public record RoleSwap(String uid, InstanceKey promoted, InstanceKey demoted) implements HookValues {

    @Override
    public Optional<String> value(Placeholder placeholder) {
        return Optional.empty();
    }

    @Override
    public List<String> arguments() {
        return List.of(promoted.toString(), demoted.toString());
    }

    @Override
    public SortedMap<String, String> environment() {
        SortedMap<String, String> variables = new TreeMap<>();
        variables.put("ORC_SUCCESSOR_HOST", promoted.toString());
        variables.put("ORC_FAILED_HOST", demoted.toString());
        return variables;
    }
}
