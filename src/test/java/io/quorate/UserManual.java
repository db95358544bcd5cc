package io.quorate;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The names that the user's manual shows as code. Only those are promised to stay. */
public record UserManual(Set<String> names) {

    private static final Pattern CODE = Pattern.compile("(?sm)```.*?```|`[^`\\n]+`|^ {4}[^\\n]*");
    private static final Pattern NAME = Pattern.compile("[\\w-]+");

    public static UserManual read() throws IOException {
        Set<String> names = new HashSet<>();
        try (Stream<Path> files = Files.walk(Path.of("docs"))) {
            for (Path page : files.filter(UserManual::isUserPage).toList()) {
                CODE.matcher(Files.readString(page))
                        .results()
                        .flatMap(code -> NAME.matcher(code.group()).results())
                        .map(MatchResult::group)
                        .forEach(names::add);
            }
        }
        return new UserManual(names);
    }

    private static boolean isUserPage(Path file) {
        return file.toString().endsWith(".md") && !file.startsWith("docs/internals");
    }

    public boolean shows(String name) {
        return names.contains(name);
    }
}
