package io.quorate.http.auth;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Looks up group membership in the local {@code passwd} and {@code group} files. */
public final class UnixGroups {

    public static final UnixGroups SYSTEM = new UnixGroups(Path.of("/etc"));

    private final Path passwdFile;
    private final Path groupFile;

    public UnixGroups(Path etcDirectory) {
        this.passwdFile = etcDirectory.resolve("passwd");
        this.groupFile = etcDirectory.resolve("group");
    }

    /** Whether the group lists the user or is the user's primary group. False if either is unknown. */
    boolean isMember(String user, String groupName) {
        Optional<String[]> groupEntry = findEntry(groupFile, groupName);
        if (groupEntry.isEmpty() || groupEntry.get().length < 3) {
            return false;
        }
        String[] fields = groupEntry.get();
        boolean isListedInGroup =
                fields.length > 3 && List.of(fields[3].split(",")).contains(user);
        return isListedInGroup
                || findEntry(passwdFile, user)
                        .filter(userFields -> userFields.length > 3 && userFields[3].equals(fields[2]))
                        .isPresent();
    }

    private static Optional<String[]> findEntry(Path file, String name) {
        try (Stream<String> lines = Files.lines(file)) {
            return lines.map(line -> line.split(":"))
                    .filter(fields -> fields[0].equals(name))
                    .findFirst();
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }
}
