package io.quorate.bench;

import java.util.Locale;

/** Prints a benchmark's name, the machine description and the result lines. */
final class Report {

    private Report() {}

    static void begin(String name) {
        System.out.println("# " + name);
        System.out.println(Machine.describe());
        System.out.println();
    }

    @SuppressWarnings("AnnotateFormatMethod") // Error Prone's annotations are no dependency
    static void line(String format, Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values));
    }
}
