package io.quorate.model;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A parsed server version.
 *
 * <p>Versions are comparable only within a flavor: MariaDB 10.11 is not newer than MySQL 8.0. {@link #isAtLeast}
 * compares only the numbers, so callers must check the flavor first.
 *
 * @param text {@code @@global.version}, such as {@code 10.11.19-MariaDB-0+deb12u1-log}
 * @param comment {@code @@global.version_comment}, such as {@code MySQL Community Server - GPL}
 */
public record ServerVersion(ServerFlavor flavor, int major, int minor, int patch, String text, String comment) {

    private static final Pattern NUMBERS =
            Pattern.compile("(\\d{1,9})\\.(\\d{1,9})(?:\\.(\\d{1,9}))?.*", Pattern.DOTALL);

    /** Missing version numbers count as 0. */
    public static ServerVersion parse(String text, String comment) {
        Matcher numbers = NUMBERS.matcher(text);
        boolean hasNumbers = numbers.matches();
        int patch = hasNumbers && numbers.group(3) != null ? Integer.parseInt(numbers.group(3)) : 0;
        return new ServerVersion(
                flavorOf(text, comment),
                hasNumbers ? Integer.parseInt(numbers.group(1)) : 0,
                hasNumbers ? Integer.parseInt(numbers.group(2)) : 0,
                patch,
                text,
                comment);
    }

    private static ServerFlavor flavorOf(String text, String versionComment) {
        if (text.contains("MariaDB")) {
            return ServerFlavor.MARIADB;
        }
        if (text.toLowerCase(Locale.ROOT).contains("maxscale")) {
            return ServerFlavor.MAXSCALE;
        }
        return versionComment.contains("Percona") ? ServerFlavor.PERCONA : ServerFlavor.MYSQL;
    }

    /** Ignores the flavor. */
    public boolean isAtLeast(int minMajor, int minMinor, int minPatch) {
        if (major != minMajor) {
            return major > minMajor;
        }
        return minor != minMinor ? minor > minMinor : patch >= minPatch;
    }

    /** Compares {@code major.minor} and ignores the flavor. */
    public boolean isOlderSeriesThan(ServerVersion other) {
        return major != other.major ? major < other.major : minor < other.minor;
    }

    /** The release series, such as {@code 8.0}. */
    public String series() {
        return major + "." + minor;
    }

    public boolean isMariaDb() {
        return flavor == ServerFlavor.MARIADB;
    }

    public boolean hasClonePlugin() {
        return !isMariaDb() && isAtLeast(8, 0, 17);
    }

    /** Whether the server only relays binary logs and has no data of its own. */
    public boolean isBinlogServer() {
        return flavor == ServerFlavor.MAXSCALE;
    }

    /** MySQL NDB Cluster. */
    public boolean isNdb() {
        return text.contains("-ndb-");
    }

    @Override
    public String toString() {
        return text;
    }
}
