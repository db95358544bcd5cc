package io.quorate.control.act.jobs.plan.rolling;

import io.quorate.model.ServerVersion;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The version that an upgrade must reach.
 *
 * @param patch empty for any release of the series
 */
public record TargetVersion(int major, int minor, OptionalInt patch) {

    private static final Pattern FORMAT = Pattern.compile("([0-9]{1,4})\\.([0-9]{1,4})(?:\\.([0-9]{1,4}))?");

    /** Empty unless the text looks like {@code 8.4} or {@code 8.4.2}. */
    public static Optional<TargetVersion> parse(String text) {
        Matcher numbers = FORMAT.matcher(text);
        if (!numbers.matches()) {
            return Optional.empty();
        }
        return Optional.of(new TargetVersion(
                Integer.parseInt(numbers.group(1)),
                Integer.parseInt(numbers.group(2)),
                numbers.group(3) == null ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(numbers.group(3)))));
    }

    public boolean matches(ServerVersion version) {
        return isSeriesOf(version) && patch.orElse(version.patch()) == version.patch();
    }

    boolean isSeriesOf(ServerVersion version) {
        return version.major() == major && version.minor() == minor;
    }

    boolean isOlderThan(ServerVersion version) {
        return !matches(version) && version.isAtLeast(major, minor, patch.orElse(0));
    }

    @Override
    public String toString() {
        return major + "." + minor + (patch.isPresent() ? "." + patch.getAsInt() : "");
    }
}
