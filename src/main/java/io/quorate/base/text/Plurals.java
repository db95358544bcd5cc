package io.quorate.base.text;

/** Formats a count with its noun: {@code 1 replica}, {@code 3 replicas}. */
public final class Plurals {

    private Plurals() {}

    /** For a noun whose plural adds an {@code s}. */
    public static String of(long number, String noun) {
        return of(number, noun, noun + "s");
    }

    public static String of(long number, String singular, String plural) {
        return number + " " + (number == 1 ? singular : plural);
    }
}
