package io.quorate.adapters.mysql.rewind;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.quorate.adapters.mysql.binlog.IrreversibleException;
import io.quorate.adapters.mysql.binlog.JsonText;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.rewind.Irreversible.Code;
import java.io.Serializable;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A stored column of a table. A logged value and a selected value are both reduced to a text, and are compared in that form.
 *
 * @param index the column's position in a logged row
 * @param type such as {@code int unsigned} or {@code enum('a','b')}
 * @param size the bits of an unsigned integer, or the bytes to which a binary string is padded; otherwise 0
 * @param charset empty if the column holds no text
 */
record Column(int index, String name, String type, Kind kind, int size, String charset, boolean isGenerated) {

    /** Early versions of MySQL 8.0 do not escape the line breaks of an opaque value. */
    private static final ObjectMapper JSON = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS)
            .build();

    /** A longer value is selected as a digest, because {@code HEX} returns NULL beyond {@code max_allowed_packet}. */
    private static final int MAX_SELECTED_BYTES = 400;

    private static final String DIGEST_PREFIX = "#";

    private static final Pattern LARGE_TYPE =
            Pattern.compile("[a-z]*(blob|text|geom|polygon|linestring|multipoint)|var");

    /** The text of bytes is hexadecimal. */
    enum Kind {
        INTEGER,
        DECIMAL,
        FLOATING,
        TEMPORAL,
        BYTES,
        JSON
    }

    /** @param row from {@link TableDefinition}'s query of the columns */
    static Column of(int index, Row row) throws IrreversibleException {
        String dataType = row.textOrEmpty("data_type").toLowerCase(Locale.ROOT);
        String type = row.textOrEmpty("type");
        Kind kind = switch (dataType) {
            case "tinyint", "smallint", "mediumint", "int", "bigint", "year", "bit", "enum", "set" -> Kind.INTEGER;
            case "decimal" -> Kind.DECIMAL;
            case "float", "double" -> Kind.FLOATING;
            case "date", "time", "datetime", "timestamp" -> Kind.TEMPORAL;
            case "json" -> Kind.JSON;
            default -> Kind.BYTES;
        };
        boolean isUnsigned = type.contains(" unsigned");
        int size = switch (dataType) {
            case "tinyint" -> isUnsigned ? 8 : 0;
            case "smallint" -> isUnsigned ? 16 : 0;
            case "mediumint" -> isUnsigned ? 24 : 0;
            case "int" -> isUnsigned ? 32 : 0;
            case "bigint" -> isUnsigned ? 64 : 0;
            case "set" -> 64;
            case "binary" -> (int) row.numberOrZero("bytes");
            case "uuid", "inet6" -> 16;
            case "inet4" -> 4;
            default -> 0;
        };
        String charset = row.textOrEmpty("charset");
        if (!charset.matches("\\w*")) {
            throw new IrreversibleException(Code.COLUMN_TYPE, "a column has an unknown character set");
        }
        boolean isGenerated = row.textOrEmpty("extra").contains("STORED GENERATED");
        return new Column(index, row.textOrEmpty("name"), type, kind, size, charset, isGenerated);
    }

    /** Empty if a column of this type cannot have logged the value. */
    Optional<String> textOfLogged(Serializable value) {
        if (value instanceof byte[] bytes) {
            return switch (kind) {
                // The log omits the padding.
                case BYTES ->
                    Optional.of(HexFormat.of()
                            .withUpperCase()
                            .formatHex(bytes.length < size ? Arrays.copyOf(bytes, size) : bytes));
                case JSON -> JsonText.of(bytes);
                default -> Optional.empty();
            };
        }
        if (value instanceof Float || value instanceof Double) {
            return kind == Kind.FLOATING ? Optional.of(floating(((Number) value).doubleValue())) : Optional.empty();
        }
        if (value instanceof BigDecimal decimal) {
            return kind == Kind.DECIMAL ? Optional.of(decimal.toPlainString()) : Optional.empty();
        }
        if (value instanceof Number && kind == Kind.INTEGER) {
            BigInteger number = new BigInteger(value.toString());
            return Optional.of(String.valueOf(size > 0 ? number.mod(BigInteger.ONE.shiftLeft(size)) : number));
        }
        return value instanceof String text && kind == Kind.TEMPORAL ? Optional.of(text) : Optional.empty();
    }

    private static String floating(double value) {
        // Adding zero removes the sign of a negative zero.
        return Double.toString(value + 0.0);
    }

    /** What to select in order to compare the column. */
    String expression() {
        String column = SqlText.identifier(name);
        return switch (kind) {
            case INTEGER ->
                type.startsWith("enum") || type.startsWith("set") || type.startsWith("bit")
                        ? "CAST(" + column + " AS UNSIGNED)"
                        : column + " + 0";
            case DECIMAL -> column + " + 0";
            // A FLOAT is otherwise rounded to six digits.
            case FLOATING -> column + " + 0e0";
            case TEMPORAL, JSON -> "CAST(" + column + " AS CHAR)";
            case BYTES ->
                mayBeLarge()
                        ? "IF(LENGTH(" + column + ") > " + MAX_SELECTED_BYTES + ", CONCAT('" + DIGEST_PREFIX
                                + "', SHA2(" + column + ", 256)), HEX(" + column + "))"
                        : "HEX(" + column + ")";
        };
    }

    private boolean mayBeLarge() {
        return kind == Kind.BYTES && LARGE_TYPE.matcher(type).lookingAt();
    }

    /** What {@link #expression} returns for these bytes. */
    private String selectedBytes(String logged) {
        if (!mayBeLarge() || logged.length() <= 2 * MAX_SELECTED_BYTES) {
            return logged;
        }
        try {
            byte[] digest =
                    MessageDigest.getInstance("SHA-256").digest(HexFormat.of().parseHex(logged));
            return DIGEST_PREFIX + HexFormat.of().formatHex(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    /** A condition that needs no index, and holds at least for this value. Only JSON documents can differ. */
    String filter(Optional<String> logged) {
        if (logged.isEmpty() || kind == Kind.JSON) {
            return SqlText.identifier(name) + (logged.isEmpty() ? " IS NULL" : " IS NOT NULL");
        }
        return switch (kind) {
            case BYTES -> expression() + " = '" + selectedBytes(logged.get()) + "'";
            case TEMPORAL -> expression() + " = " + SqlText.quoteWithEscapes(logged.get());
            default -> condition(logged.get());
        };
    }

    /** @param other the text of a logged value, or the result of {@link #expression} */
    boolean areEqual(String logged, String other) {
        return logged.equals(other)
                || switch (kind) {
                    case INTEGER, DECIMAL -> new BigDecimal(logged).compareTo(new BigDecimal(other)) == 0;
                    case FLOATING -> logged.equals(floating(Double.parseDouble(other)));
                    case JSON -> areEqualDocuments(logged, other);
                    case BYTES -> other.startsWith(DIGEST_PREFIX) && other.equals(selectedBytes(logged));
                    case TEMPORAL -> false;
                };
    }

    private static boolean areEqualDocuments(String first, String second) {
        try {
            return JSON.readTree(first).equals((a, b) -> areEqualScalars(a, b) ? 0 : 1, JSON.readTree(second));
        } catch (JsonProcessingException e) {
            return false;
        }
    }

    /** The server and the library print a floating-point number differently. */
    private static boolean areEqualScalars(JsonNode first, JsonNode second) {
        boolean hasFraction = first.isFloatingPointNumber() || second.isFloatingPointNumber();
        return (first.isNumber() && second.isNumber() && hasFraction)
                ? first.doubleValue() == second.doubleValue()
                : first.equals(second);
    }

    /** A condition that can use an index. By the column's collation, it may also match other values. */
    String condition(String logged) {
        // The server compares a SET as a signed number, and a FLOAT(M,D) after rounding.
        boolean hasSignBit = type.startsWith("set") && new BigInteger(logged).testBit(Long.SIZE - 1);
        boolean isRounded = kind == Kind.FLOATING && type.contains("(");
        return (hasSignBit || isRounded ? expression() : SqlText.identifier(name)) + " = "
                + switch (kind) {
                    case INTEGER, DECIMAL -> logged;
                    case FLOATING -> logged.contains("E") ? logged : logged + "E0";
                    case TEMPORAL, JSON -> SqlText.quoteWithEscapes(logged);
                    case BYTES -> (charset.isEmpty() ? "" : "_" + charset + " ") + "X'" + logged + "'";
                };
    }
}
