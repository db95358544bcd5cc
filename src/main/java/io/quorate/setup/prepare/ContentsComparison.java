package io.quorate.setup.prepare;

import io.quorate.setup.prepare.Server.Definition.Kind;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Compares two new servers. Replication would not even out a difference, because it begins with empty binary logs. */
record ContentsComparison(Server replica, Server primary) {

    Optional<String> obstacle(Set<Kind> kinds) {
        return Stream.of(primary, replica)
                .flatMap(server -> server.contents().userData().map(data -> server.key() + " holds " + data).stream())
                .findFirst()
                .or(() -> differences(kinds))
                .map(text -> "--replicate needs equal, empty servers, but " + text
                        + "; drop those everywhere and create them on the primary afterwards, or make them equal as"
                        + " docs/reference/prepare.md#replication describes");
    }

    Optional<String> differences(Set<Kind> kinds) {
        Map<String, Server.Definition> ours = replica.contents().definitions();
        Map<String, Server.Definition> theirs = primary.contents().definitions();
        boolean isSameVersion = replica.version().equals(primary.version());
        List<String> names = Stream.concat(ours.entrySet().stream(), theirs.entrySet().stream())
                .filter(entry -> kinds.contains(entry.getValue().kind())
                        && (isSameVersion || entry.getValue().kind() == Kind.COMMON))
                .map(Map.Entry::getKey)
                .filter(name -> !Objects.equals(ours.get(name), theirs.get(name)))
                .distinct()
                .sorted()
                .toList();
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(replica.key() + " and " + primary.key() + " differ in " + String.join(", ", names));
    }
}
