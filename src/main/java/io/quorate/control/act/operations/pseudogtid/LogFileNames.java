package io.quorate.control.act.operations.pseudogtid;

import java.util.Optional;

/** Computes adjacent log file names from the numeric suffix, as in {@code relay-bin.000017}. */
final class LogFileNames {

    private LogFileNames() {}

    /** Empty when the name has no number. */
    static Optional<String> next(String file) {
        return withNumberOffset(file, 1);
    }

    /** Empty if the name has no number, or if the number is 1. */
    static Optional<String> previous(String file) {
        return withNumberOffset(file, -1);
    }

    private static Optional<String> withNumberOffset(String file, int offset) {
        int numberStart = file.lastIndexOf('.') + 1;
        String number = file.substring(numberStart);
        if (numberStart == 0 || !number.matches("\\d{1,18}")) {
            return Optional.empty();
        }
        long newNumber = Long.parseLong(number) + offset;
        return newNumber < 1
                ? Optional.empty()
                : Optional.of(file.substring(0, numberStart) + ("%0" + number.length() + "d").formatted(newNumber));
    }
}
