package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The absolute paths of Quorate's own that the guides name. Every package must have them. */
final class ManualPaths {

    private static final Pattern OWN_PATH = Pattern.compile("(?<![\\w.])/(etc(/default)?|opt|usr(/\\w+)+|var/\\w+)"
            + "/quorate(\\.conf\\.json|-client)?(/[\\w./-]*\\w)?(?![\\w-])");

    /** The user or the node creates the files in these directories. */
    private static final Pattern CREATED_FILE = Pattern.compile("(/etc/quorate|/var/\\w+/quorate)/.*");

    private static final Path INSTALLATION_GUIDE = Path.of("docs/install.md");
    private static final String TARBALL_DIRECTORY = "/opt/quorate";

    private ManualPaths() {}

    static String scriptThatPrintsMissingPaths() throws IOException {
        return "for path in " + String.join(" ", all()) + "; do [ -r $path ] || echo $path; done";
    }

    static Set<String> all() throws IOException {
        Set<String> paths = new TreeSet<>();
        for (Path page : guides()) {
            OWN_PATH.matcher(Files.readString(page))
                    .results()
                    .map(match -> CREATED_FILE.matcher(match.group()).replaceFirst("$1"))
                    .filter(path -> !(page.equals(INSTALLATION_GUIDE) && path.startsWith(TARBALL_DIRECTORY)))
                    .forEach(paths::add);
        }
        assertThat(paths)
                .as("the paths that the search finds")
                .contains("/etc/quorate.conf.json", "/etc/quorate", "/usr/share/quorate/conf/monitoring/alerts.yml");
        return paths;
    }

    private static List<Path> guides() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("docs"))) {
            return Stream.concat(files, Stream.of(Path.of("README.md")))
                    .filter(file -> file.toString().endsWith(".md"))
                    .filter(page -> !page.startsWith("docs/reference") && !page.startsWith("docs/internals"))
                    .toList();
        }
    }
}
