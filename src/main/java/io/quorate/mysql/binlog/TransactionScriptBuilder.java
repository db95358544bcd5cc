package io.quorate.mysql.binlog;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.TransactionScript;
import io.quorate.model.gtid.Gtid;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Builds the script of one transaction from its events. Row events become {@code BINLOG} statements; other events
 * become plain SQL.
 */
final class TransactionScriptBuilder {

    /**
     * The largest transaction that is converted. It is limited because several copies of a transaction must fit into
     * memory.
     */
    private static final long MAX_BYTES = 32L << 20;

    /**
     * The post-header of a query event holds thread ID, execution time, schema name length, error code and status
     * length.
     */
    private static final int SCHEMA_LENGTH_OFFSET = 8;

    private static final int STATUS_LENGTH_OFFSET = 11;
    private static final int QUERY_HEADER_BYTES = 13;
    private static final int FLAGS2_CODE = 0;
    private static final int SQL_MODE_CODE = 1;
    private static final int TABLE_ID_AND_FLAGS_BYTES = 8;
    private static final int ROW_FLAGS_OFFSET = 6;
    private static final int STATEMENT_END_FLAG = 1;

    private final Gtid gtid;
    private final Instant timestamp;
    private final BinlogCoordinates coordinates;
    private final List<String> statements = new ArrayList<>();
    private final List<String> comments = new ArrayList<>();
    private final StringBuilder encodedRowEvents = new StringBuilder();
    private Optional<String> failure = Optional.empty();
    private boolean isInTransaction;
    private long sizeInBytes;

    TransactionScriptBuilder(Gtid gtid, Instant timestamp, BinlogCoordinates coordinates) {
        this.gtid = gtid;
        this.timestamp = timestamp;
        this.coordinates = coordinates;
    }

    long sizeInBytes() {
        return sizeInBytes;
    }

    TransactionScript build() {
        return new TransactionScript(
                gtid, timestamp, coordinates, failure.isPresent() ? List.of() : statements, failure);
    }

    /** @return whether this event ends the transaction */
    boolean accept(RawEvent event, String formatDescription) {
        sizeInBytes += event.size();
        if (sizeInBytes > MAX_BYTES) {
            fail("the transaction is larger than " + (MAX_BYTES >> 20) + " MB");
        }
        switch (event.type()) {
            case EventType.QUERY -> {
                return acceptQueryEvent(event, formatDescription);
            }
            case EventType.XID -> {
                statements.add("COMMIT");
                return true;
            }
            case EventType.TABLE_MAP -> {
                comments.add(readTableName(event.body()));
                appendEvent(event);
            }
            case EventType.WRITE_ROWS, EventType.WRITE_ROWS_V1 -> addRowsEvent(event, "rows inserted");
            case EventType.UPDATE_ROWS, EventType.UPDATE_ROWS_V1, EventType.PARTIAL_UPDATE_ROWS ->
                addRowsEvent(event, "rows changed");
            case EventType.DELETE_ROWS, EventType.DELETE_ROWS_V1 -> addRowsEvent(event, "rows deleted");
            case EventType.ROWS_QUERY -> {
                ByteBuffer body = event.body();
                body.get();
                comments.add("original statement: " + toSingleLine(RawEvent.readString(body, body.remaining())));
            }
            case EventType.INT_VARIABLE -> {
                ByteBuffer body = event.body();
                String name = body.get() == 1 ? "LAST_INSERT_ID" : "INSERT_ID";
                statements.add("SET " + name + " = " + Long.toUnsignedString(body.getLong()));
            }
            case EventType.RAND -> {
                ByteBuffer body = event.body();
                statements.add("SET RAND_SEED1 = " + body.getLong() + ", RAND_SEED2 = " + body.getLong());
            }
            case EventType.USER_VARIABLE -> fail("the transaction uses user-defined variables");
            case EventType.TRANSACTION_PAYLOAD ->
                fail("the transaction is compressed (binlog_transaction_compression)");
            case EventType.XA_PREPARE -> {
                fail("the transaction is a prepared XA transaction");
                return true;
            }
            default -> {
                // Other events do not affect table data.
                return false;
            }
        }
        return false;
    }

    private void fail(String reason) {
        failure = failure.or(() -> Optional.of(reason));
        statements.clear();
        comments.clear();
        encodedRowEvents.setLength(0);
    }

    private void appendEvent(RawEvent event) {
        if (failure.isEmpty()) {
            encodedRowEvents.append(event.toBase64()).append('\n');
        }
    }

    private void addRowsEvent(RawEvent event, String comment) {
        appendEvent(event);
        comments.add(comment);
        if ((event.body().getShort(ROW_FLAGS_OFFSET) & STATEMENT_END_FLAG) != 0) {
            addStatement("BINLOG '\n" + encodedRowEvents + "'");
            encodedRowEvents.setLength(0);
        }
    }

    private void addStatement(String statement) {
        if (failure.isEmpty()) {
            statements.add(comments.isEmpty() ? statement : "-- " + String.join("; ", comments) + "\n" + statement);
        }
        comments.clear();
    }

    private static String readTableName(ByteBuffer body) {
        body.position(TABLE_ID_AND_FLAGS_BYTES);
        String schema = RawEvent.readString(body, body.get() & 0xff);
        body.get();
        return quoteIdentifier(schema) + "." + quoteIdentifier(RawEvent.readString(body, body.get() & 0xff));
    }

    private static String quoteIdentifier(String text) {
        return "`" + toSingleLine(text).replace("`", "``") + "`";
    }

    private static String toSingleLine(String text) {
        return text.replaceAll("\\s+", " ").strip();
    }

    private boolean acceptQueryEvent(RawEvent event, String formatDescription) {
        ByteBuffer body = event.body();
        int schemaLength = body.get(SCHEMA_LENGTH_OFFSET) & 0xff;
        int statusLength = Short.toUnsignedInt(body.getShort(STATUS_LENGTH_OFFSET));
        Optional<Long> mode = sqlMode(body, statusLength);
        body.position(QUERY_HEADER_BYTES + statusLength);
        String schema = RawEvent.readString(body, schemaLength);
        body.get();
        String text = RawEvent.readString(body, body.remaining());
        switch (text.strip().toUpperCase(Locale.ROOT)) {
            case "BEGIN" -> {
                isInTransaction = true;
                // Row events must be preceded by the format description. After that event the server expects a GTID, so
                // tell it to generate one.
                statements.add("BINLOG '\n" + formatDescription + "\n'");
                statements.add("SET SESSION GTID_NEXT = 'AUTOMATIC'");
                statements.add("BEGIN");
                return false;
            }
            case "COMMIT", "ROLLBACK" -> {
                statements.add(text.strip());
                return true;
            }
            default -> {
                if (text.strip().toUpperCase(Locale.ROOT).startsWith("XA ")) {
                    fail("the transaction is an XA transaction");
                    return false;
                }
                mode.ifPresent(value -> statements.add("SET SESSION sql_mode = " + value));
                statements.add("SET TIMESTAMP = " + event.timestamp().getEpochSecond());
                if (!schema.isEmpty() && !event.suppressesUse()) {
                    statements.add("USE " + quoteIdentifier(schema));
                }
                addStatement(text);
                statements.add("SET TIMESTAMP = DEFAULT");
                return !isInTransaction;
            }
        }
    }

    /**
     * Reads {@code sql_mode} from a query event's status variables. No search is needed, because {@code flags2} and
     * {@code sql_mode} always come first when they are present.
     */
    private static Optional<Long> sqlMode(ByteBuffer body, int statusLength) {
        ByteBuffer status = body.duplicate().order(body.order());
        status.position(QUERY_HEADER_BYTES).limit(QUERY_HEADER_BYTES + statusLength);
        if (status.hasRemaining() && status.get(status.position()) == FLAGS2_CODE) {
            status.position(status.position() + 1 + Integer.BYTES);
        }
        return status.remaining() > Long.BYTES && status.get() == SQL_MODE_CODE
                ? Optional.of(status.getLong())
                : Optional.empty();
    }
}
