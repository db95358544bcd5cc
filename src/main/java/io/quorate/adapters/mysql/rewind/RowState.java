package io.quorate.adapters.mysql.rewind;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * How the rows on the server compare with the binary log.
 *
 * @param differenceFromAfter why the rows cannot be as the errant transactions have left them
 * @param differenceFromBefore why the rows cannot be as those transactions have found them
 * @param copies for each changed row of the tables without a key
 */
record RowState(Optional<String> differenceFromAfter, Optional<String> differenceFromBefore, List<Copies> copies) {

    static final RowState NO_ROWS = new RowState(Optional.empty(), Optional.empty(), List.of());

    /** @param added how many equal rows the errant transactions have added; negative if they have removed some */
    record Copies(long found, int added) {}

    RowState and(RowState other) {
        return new RowState(
                differenceFromAfter.or(other::differenceFromAfter),
                differenceFromBefore.or(other::differenceFromBefore),
                Stream.concat(copies.stream(), other.copies.stream()).toList());
    }

    /** Every row that an undo deletes or restores in a table without a key lowers this number by one. */
    long balance() {
        return copies.stream()
                .mapToLong(row -> Integer.signum(row.added) * row.found)
                .sum();
    }

    /** The balance that these rows had before the undo, if they have been undone. */
    long balanceBeforeUndo() {
        return balance() + copies.stream().mapToLong(row -> Math.abs(row.added)).sum();
    }

    /** Why this is not the result of undoing the other state. */
    Optional<String> differenceFromUndoOf(RowState earlier) {
        boolean hasExpectedCopies = IntStream.range(0, copies.size())
                .allMatch(i -> copies.get(i).found == earlier.copies.get(i).found - copies.get(i).added);
        return differenceFromBefore.or(() -> hasExpectedCopies
                ? Optional.empty()
                : Optional.of("a table without a key has a wrong number of equal rows"));
    }
}
