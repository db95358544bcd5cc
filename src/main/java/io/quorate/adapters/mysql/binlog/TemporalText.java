package io.quorate.adapters.mysql.binlog;

import java.math.BigInteger;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * Prints the stored form of a date or time as the server does in UTC. Source: MySQL internals, "Date and Time Data Type
 * Representation".
 */
final class TemporalText {

    static final int MAX_DIGITS = 6;

    private static final int FRACTION_BITS = 24;
    private static final long FRACTION_MASK = (1L << FRACTION_BITS) - 1;
    private static final DateTimeFormatter SECONDS = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT);

    private TemporalText() {}

    static int fractionBytes(int digits) {
        return (digits + 1) / 2;
    }

    static String date(int stored) {
        return date(stored >> 9, (stored >> 5) & 15, stored & 31);
    }

    static String date(long year, long month, long day) {
        return String.format(Locale.ROOT, "%04d-%02d-%02d", year, month, day);
    }

    static String time(byte[] stored, int digits) {
        return packedTime(pack(withoutBias(stored), digits), digits);
    }

    static String datetime(byte[] stored, int digits) {
        return packedDatetime(pack(withoutBias(stored), digits), digits);
    }

    static String timestamp(byte[] stored, int digits) {
        long packed = pack(new BigInteger(1, stored).longValue(), digits);
        return packed == 0
                ? packedDatetime(0, digits)
                : SECONDS.format(LocalDateTime.ofEpochSecond(packed >> FRACTION_BITS, 0, ZoneOffset.UTC))
                        + fraction(packed, digits);
    }

    /** @param packed has the microseconds in its low 24 bits, as in a JSON document */
    static String packedTime(long packed, int digits) {
        long clock = Math.abs(packed) >> FRACTION_BITS;
        return String.format(
                        Locale.ROOT,
                        "%s%02d:%02d:%02d",
                        packed < 0 ? "-" : "",
                        clock >> 12,
                        (clock >> 6) & 63,
                        clock & 63)
                + fraction(Math.abs(packed), digits);
    }

    static String packedDatetime(long packed, int digits) {
        int clockBits = FRACTION_BITS + 17;
        long days = packed >> clockBits;
        long months = days >> 5;
        return date(months / 13, months % 13, days & 31) + " " + packedTime(packed & ((1L << clockBits) - 1), digits);
    }

    /** The highest bit is set in a value that is not negative. */
    private static long withoutBias(byte[] bigEndian) {
        byte[] signed = bigEndian.clone();
        signed[0] ^= Byte.MIN_VALUE;
        return new BigInteger(signed).longValue();
    }

    /** Each byte of the stored fraction holds two digits. */
    private static long pack(long stored, int digits) {
        int bits = Byte.SIZE * fractionBytes(digits);
        long magnitude = Math.abs(stored);
        long microseconds = magnitude & ((1L << bits) - 1);
        for (int i = fractionBytes(digits); i < fractionBytes(MAX_DIGITS); i++) {
            microseconds *= 100;
        }
        return Long.signum(stored) * (((magnitude >> bits) << FRACTION_BITS) + microseconds);
    }

    private static String fraction(long packed, int digits) {
        return digits == 0
                ? ""
                : String.format(Locale.ROOT, ".%06d", packed & FRACTION_MASK).substring(0, digits + 1);
    }
}
