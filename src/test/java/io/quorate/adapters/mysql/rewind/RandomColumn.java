package io.quorate.adapters.mysql.rewind;

import io.quorate.demo.sandbox.SandboxServer;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A column type, and a source of its values as SQL.
 *
 * @param keyPart follows the column's name in an index; null if the type cannot be indexed
 */
record RandomColumn(String type, @Nullable String keyPart, Supplier<String> values) {

    private static final List<String> CHARSETS = List.of(
            "utf8mb4",
            "utf8mb4 COLLATE utf8mb4_bin",
            "utf8",
            "latin1",
            "ascii",
            "ucs2",
            "utf16",
            "utf32",
            "gbk",
            "sjis",
            "cp1251");

    private static final List<String> WORDS = List.of(
            "", "a", "A", "a ", " a", "ä", "Ä", "ß", "ss", "я", "漢字", "😀", "it''s", "\\\\", "\\0", "x\\ny", "%");

    static RandomColumn pick(Random random, SandboxServer server) {
        Choices choices = new Choices(random);
        List<Supplier<RandomColumn>> types = new ArrayList<>(List.of(
                choices::integer,
                choices::integer,
                choices::decimal,
                choices::floating,
                choices::bit,
                choices::date,
                choices::time,
                choices::datetime,
                choices::timestamp,
                choices::text,
                choices::text,
                choices::binary,
                choices::largeObject,
                choices::enumeration,
                choices::set,
                choices::geometry,
                () -> new RandomColumn("YEAR", "", () -> choices.of("0", "1901", "2000", "2155")),
                () -> json(random, server)));
        if (server.distribution().isMariaDb()) {
            types.add(choices::mariaDbOnly);
        }
        if (server.version() >= (server.distribution().isMariaDb() ? 110_700 : 90_000)) {
            String parser = server.distribution().isMariaDb() ? "VEC_FromText" : "STRING_TO_VECTOR";
            types.add(() -> new RandomColumn("VECTOR(2)", null, () -> parser + "('[" + random.nextFloat() + ",0]')"));
        }
        return types.get(random.nextInt(types.size())).get();
    }

    static RandomColumn json(Random random, SandboxServer server) {
        return new RandomColumn(
                "JSON",
                null,
                () -> new Choices(random).json(server.distribution().isMariaDb()));
    }

    private record Choices(Random random) {

        String of(String... options) {
            return options[random.nextInt(options.length)];
        }

        RandomColumn integer() {
            int kind = random.nextInt(5);
            int bits = new int[] {8, 16, 24, 32, 64}[kind];
            String sign = of("", "", " UNSIGNED", " UNSIGNED ZEROFILL");
            BigInteger lowest =
                    sign.isEmpty() ? BigInteger.ONE.shiftLeft(bits - 1).negate() : BigInteger.ZERO;
            BigInteger highest = lowest.add(BigInteger.ONE.shiftLeft(bits)).subtract(BigInteger.ONE);
            return new RandomColumn(
                    List.of("TINYINT", "SMALLINT", "MEDIUMINT", "INT", "BIGINT").get(kind) + sign,
                    "",
                    () -> of("0", lowest + "", highest + "", lowest.add(new BigInteger(bits, random)) + ""));
        }

        String digits(int count) {
            return IntStream.range(0, count)
                    .mapToObj(i -> "" + random.nextInt(10))
                    .collect(Collectors.joining());
        }

        RandomColumn decimal() {
            int precision = 1 + random.nextInt(65);
            int scale = random.nextInt(Math.min(precision, 30) + 1);
            return new RandomColumn(
                    "DECIMAL(" + precision + "," + scale + ")",
                    "",
                    () -> "'" + of("", "-") + "0" + digits(random.nextInt(precision - scale + 1)) + "." + digits(scale)
                            + "'");
        }

        RandomColumn floating() {
            return new RandomColumn(
                    of("FLOAT", "DOUBLE", "FLOAT(9,3)", "DOUBLE(20,6)"),
                    "",
                    () -> of(
                            "0",
                            "-0e0",
                            "0.1",
                            "1e-30",
                            "3.4e38",
                            "" + random.nextGaussian() * 1000,
                            random.nextInt() + "e-7"));
        }

        RandomColumn bit() {
            int bits = of("", "64").isEmpty() ? 1 + random.nextInt(64) : 64;
            return new RandomColumn("BIT(" + bits + ")", "", () -> new BigInteger(bits, random).toString());
        }

        String day() {
            return of(
                    "0000-00-00", "2024-00-00", "0001-01-01", "1582-10-10", "9999-12-31", "20" + digits(2) + "-02-28");
        }

        String clock(int maxHour) {
            return String.format(
                            Locale.ROOT,
                            "%02d:%02d:%02d",
                            random.nextInt(maxHour + 1),
                            random.nextInt(60),
                            random.nextInt(60))
                    + of("", ".000001", ".5", "." + digits(6));
        }

        RandomColumn date() {
            return new RandomColumn("DATE", "", () -> "'" + day() + "'");
        }

        RandomColumn time() {
            return new RandomColumn(
                    "TIME(" + random.nextInt(7) + ")",
                    "",
                    () -> "'" + of("", "-") + of("00:00:00.01", "838:59:59", clock(0), clock(837)) + "'");
        }

        RandomColumn datetime() {
            return new RandomColumn(
                    "DATETIME(" + random.nextInt(7) + ")", "", () -> "'" + day() + " " + clock(22) + "'");
        }

        RandomColumn timestamp() {
            return new RandomColumn(
                    "TIMESTAMP(" + random.nextInt(7) + ")",
                    "",
                    () -> random.nextInt(8) == 0
                            ? "0"
                            : "'" + of("1970-01-02", "2024-10-27", "2038-01-17") + " " + clock(23) + "'");
        }

        String word() {
            return "'" + of(WORDS.toArray(String[]::new)) + of("", of(WORDS.toArray(String[]::new)), digits(2)) + "'";
        }

        RandomColumn text() {
            return new RandomColumn(
                    of("CHAR(4)", "CHAR(100)", "VARCHAR(5)", "VARCHAR(120)") + " CHARACTER SET "
                            + of(CHARSETS.toArray(String[]::new)),
                    "",
                    this::word);
        }

        String bytes(int max) {
            byte[] bytes = new byte[random.nextInt(max + 1)];
            random.nextBytes(bytes);
            return "X'" + HexFormat.of().formatHex(bytes) + of("", "00", "20") + "'";
        }

        RandomColumn binary() {
            return new RandomColumn(
                    of("BINARY(6)", "BINARY(255)", "VARBINARY(6)", "VARBINARY(300)"), "", () -> bytes(5));
        }

        RandomColumn largeObject() {
            String size = of("TINY", "", "MEDIUM", "LONG");
            Supplier<String> repeats = () -> of("1", "1", "40", "9000", "70000");
            return random.nextBoolean()
                    ? new RandomColumn(size + "BLOB", "(8)", () -> "REPEAT(" + bytes(4) + ", " + repeats.get() + ")")
                    : new RandomColumn(
                            size + "TEXT CHARACTER SET " + of(CHARSETS.toArray(String[]::new)),
                            "(8)",
                            () -> "REPEAT(" + word() + ", " + repeats.get() + ")");
        }

        String labels(int count) {
            return IntStream.range(0, count).mapToObj(i -> "'v" + i + "'").collect(Collectors.joining(",", "(", ")"));
        }

        RandomColumn enumeration() {
            int count = random.nextBoolean() ? 3 : 300;
            return new RandomColumn("ENUM" + labels(count), "", () -> "'v" + random.nextInt(count + 1) + "'");
        }

        RandomColumn set() {
            int count = Integer.parseInt(of("3", "17", "32", "40", "64"));
            return new RandomColumn(
                    "SET" + labels(count),
                    "",
                    () -> IntStream.range(0, count)
                            .filter(i -> random.nextBoolean())
                            .mapToObj(i -> "v" + i)
                            .collect(Collectors.joining(",", "'", "'")));
        }

        RandomColumn geometry() {
            String type = of("GEOMETRY", "POINT", "LINESTRING", "POLYGON", "MULTIPOINT", "GEOMETRYCOLLECTION");
            String shape = switch (type) {
                case "LINESTRING" -> "LINESTRING(0 0,1 %s)";
                case "POLYGON" -> "POLYGON((0 0,0 1,1%s 1,0 0))";
                case "MULTIPOINT" -> "MULTIPOINT(0 0,1 %s)";
                case "GEOMETRYCOLLECTION" -> "GEOMETRYCOLLECTION(POINT(1 %s))";
                default -> "POINT(1 %s)";
            };
            return new RandomColumn(type, null, () -> "ST_GeomFromText('" + shape.formatted(digits(2)) + "')");
        }

        String json(boolean isMariaDb) {
            String typed = isMariaDb
                    ? "1"
                    : of(
                            "TIME'-01:02:03.5'",
                            "DATE'2024-02-29'",
                            "TIMESTAMP'2024-02-29 01:02:03.04'",
                            "X'CAFE'",
                            "REPEAT(X'AB', 90)");
            return of(
                    "'null'",
                    "'[]'",
                    "'{\"n\": " + random.nextLong()
                            + ", \"big\": 18446744073709551615, \"u\": 4294967295, \"e\": 1e21}'",
                    "JSON_OBJECT('ключ', " + word() + ", 'list', JSON_ARRAY(1.50, " + random.nextLong()
                            + "e-17, TRUE, NULL))",
                    "JSON_ARRAY(" + typed + ", REPEAT('x', " + of("3", "70000") + "), 70000, -3, 4294967295)");
        }

        RandomColumn mariaDbOnly() {
            return switch (random.nextInt(3)) {
                case 0 ->
                    new RandomColumn("INET4", "", () -> "'10." + random.nextInt(256) + ".0." + of("0", "1") + "'");
                case 1 -> new RandomColumn("INET6", "", () -> "'2001:db8:" + digits(3) + "::" + of("", "1") + "'");
                default ->
                    new RandomColumn(
                            "UUID",
                            "",
                            () -> "'" + digits(8) + "-" + digits(4) + "-" + of("1", "4", "7") + digits(3) + "-8"
                                    + digits(3) + "-" + digits(10) + of("00", "01") + "'");
            };
        }
    }
}
