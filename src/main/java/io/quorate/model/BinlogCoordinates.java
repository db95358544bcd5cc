package io.quorate.model;

import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/**
 * A position in a server's binary or relay logs. Coordinates are ordered by base name, file number and offset, so
 * {@code bin.1000000} comes after {@code bin.999999}.
 *
 * @param file the log file name; empty if the server has no log
 * @param position the byte offset in the file
 */
public record BinlogCoordinates(String file, long position, Kind kind) implements Comparable<BinlogCoordinates> {

    public enum Kind {
        BINARY_LOG,
        RELAY_LOG
    }

    /** The coordinates of a server that has no binary log or is not a replica. */
    public static final BinlogCoordinates NONE = binary("", 0);

    private static final Comparator<BinlogCoordinates> ORDER = Comparator.comparing(BinlogCoordinates::baseName)
            .thenComparingLong(BinlogCoordinates::fileNumber)
            .thenComparing(BinlogCoordinates::file)
            .thenComparingLong(BinlogCoordinates::position);

    public static BinlogCoordinates binary(String file, long position) {
        return new BinlogCoordinates(file, position, Kind.BINARY_LOG);
    }

    public static BinlogCoordinates relay(String file, long position) {
        return new BinlogCoordinates(file, position, Kind.RELAY_LOG);
    }

    public boolean isEmpty() {
        return file.isEmpty();
    }

    private String baseName() {
        int dot = file.lastIndexOf('.');
        return dot < 0 ? file : file.substring(0, dot);
    }

    /** The numeric suffix of the file name; 0 if there is none. */
    public long fileNumber() {
        String digits = file.substring(file.lastIndexOf('.') + 1);
        boolean isNumber =
                !digits.isEmpty() && digits.length() <= 18 && digits.chars().allMatch(c -> c >= '0' && c <= '9');
        return isNumber ? Long.parseLong(digits) : 0;
    }

    /** The name of the file that a rotation or a restart begins. */
    public String nextFile() {
        return String.format(Locale.ROOT, "%s.%06d", baseName(), fileNumber() + 1);
    }

    /** Empty for the first file. */
    public Optional<String> previousFile() {
        return Optional.of(fileNumber() - 1)
                .filter(number -> number > 0)
                .map(number -> String.format(Locale.ROOT, "%s.%06d", baseName(), number));
    }

    /** Whether these coordinates are later than the given ones and have the same kind and base name. */
    public boolean isAfter(BinlogCoordinates other) {
        return kind == other.kind
                && (file.equals(other.file) || baseName().equals(other.baseName()))
                && compareTo(other) > 0;
    }

    @Override
    public int compareTo(BinlogCoordinates other) {
        return file.equals(other.file) ? Long.compare(position, other.position) : ORDER.compare(this, other);
    }

    /** {@code file:position}. */
    @Override
    public String toString() {
        return file + ":" + position;
    }
}
