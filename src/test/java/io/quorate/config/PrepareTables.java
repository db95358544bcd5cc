package io.quorate.config;

import io.quorate.model.ServerGrant;
import io.quorate.model.ServerVersion;
import io.quorate.model.SettingRule;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Generates the tables of {@code docs/reference/prepare.md}. */
final class PrepareTables {

    private static final List<ServerVersion> MYSQL_VERSIONS = Stream.of(
                    Stream.of("5.7", "8.0"),
                    IntStream.range(1, 50).mapToObj(patch -> "8.0." + patch),
                    Stream.of("8.1", "8.2", "8.3", "8.4", "9.0"))
            .flatMap(versions -> versions)
            .map(text -> ServerVersion.parse(text, ""))
            .toList();

    private static final ServerVersion MARIADB = ServerVersion.parse("11.4.0-MariaDB", "");

    private PrepareTables() {}

    static String fill(String page) {
        return fill(fill(page, "grants", grants()), "settings", settings());
    }

    private static String fill(String page, String name, String table) {
        String start = "<!-- " + name + " -->\n";
        return page.substring(0, page.indexOf(start) + start.length())
                + table
                + page.substring(page.indexOf("<!-- end of " + name + " -->"));
    }

    private static String grants() {
        return "| Feature | Purpose | MySQL | MariaDB | On |\n|---|---|---|---|---|\n"
                + Stream.of(ServerGrant.values())
                        .map(grant -> "| %s | %s | %s | %s | `%s.%s` |\n"
                                .formatted(
                                        grant.feature().label(),
                                        grant.purpose(),
                                        mySqlNames(grant),
                                        grant.nameOn(MARIADB)
                                                .map(name -> "`" + name + "`")
                                                .orElse(""),
                                        grant.scope().schema(),
                                        grant.scope().table()))
                        .collect(Collectors.joining());
    }

    /** Each name, with the first version that uses it. */
    private static String mySqlNames(ServerGrant grant) {
        StringBuilder text = new StringBuilder();
        Optional<String> previous = Optional.empty();
        for (ServerVersion version : MYSQL_VERSIONS) {
            Optional<String> name = grant.nameOn(version);
            if (name.isPresent() && !name.equals(previous)) {
                text.append(text.isEmpty() ? "`" : "; `").append(name.get()).append('`');
                text.append(version.equals(MYSQL_VERSIONS.get(0)) ? "" : " from " + version);
            }
            previous = name;
        }
        return text.toString();
    }

    private static String settings() {
        ServerVersion current = MYSQL_VERSIONS.get(MYSQL_VERSIONS.size() - 1);
        return "| Variable | Value | Reason |\n|---|---|---|\n"
                + Stream.of(SettingRule.values())
                        .map(rule -> "| `%s` | `%s` | %s |\n"
                                .formatted(rule.nameOn(current), rule.wantedValue(), rule.reason()))
                        .collect(Collectors.joining());
    }
}
