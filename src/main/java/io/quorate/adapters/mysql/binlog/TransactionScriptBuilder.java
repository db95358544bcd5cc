package io.quorate.adapters.mysql.binlog;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.TransactionScript;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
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

    private static final int ROW_FLAGS_OFFSET = 6;
    private static final int STATEMENT_END_FLAG = 1;

    private final boolean isMariaDb;
    private final String formatDescription;
    private final LoggedTransaction transaction;
    private final Instant timestamp;
    private final BinlogCoordinates coordinates;
    private final List<String> statements = new ArrayList<>();
    private final List<String> comments = new ArrayList<>();
    private final StringBuilder encodedRowEvents = new StringBuilder();
    private Optional<String> failure = Optional.empty();
    private boolean hasEnded;
    private long sizeInBytes;

    TransactionScriptBuilder(RawEvent gtidEvent, BinlogCoordinates coordinates, String formatDescription) {
        this.isMariaDb = gtidEvent.type() == EventType.MARIADB_GTID;
        this.formatDescription = formatDescription;
        this.transaction = LoggedTransaction.startedBy(gtidEvent).orElseThrow();
        this.timestamp = gtidEvent.timestamp();
        this.coordinates = coordinates;
        if (transaction.awaitsCommit()) {
            begin();
        }
    }

    long sizeInBytes() {
        return sizeInBytes;
    }

    TransactionScript build() {
        if (!hasEnded) {
            fail("the end of the transaction was not read from the binary log");
        }
        return new TransactionScript(
                transaction.gtid(), timestamp, coordinates, failure.isPresent() ? List.of() : statements, failure);
    }

    /** @return whether this event ends the transaction */
    boolean accept(RawEvent event) {
        addSize(event.size());
        if (event.isCorrupt()) {
            fail("an event of the transaction is corrupt");
            return false;
        }
        convert(event);
        hasEnded = transaction.accept(event);
        return hasEnded;
    }

    private void addSize(int bytes) {
        sizeInBytes += bytes;
        if (sizeInBytes > MAX_BYTES) {
            fail("the transaction is larger than " + (MAX_BYTES >> 20) + " MB");
        }
    }

    private void convert(RawEvent event) {
        switch (event.type()) {
            case EventType.QUERY -> convertQuery(new QueryEvent(event));
            case EventType.MARIADB_COMPRESSED_QUERY,
                    EventType.MARIADB_COMPRESSED_WRITE_ROWS,
                    EventType.MARIADB_COMPRESSED_UPDATE_ROWS,
                    EventType.MARIADB_COMPRESSED_DELETE_ROWS -> convertCompressed(event);
            case EventType.XID -> statements.add("COMMIT");
            case EventType.TABLE_MAP -> {
                comments.add(toSingleLine(readTableName(event.body())));
                appendEvent(event);
            }
            case EventType.WRITE_ROWS, EventType.WRITE_ROWS_V1 -> addRowsEvent(event, "rows inserted");
            case EventType.UPDATE_ROWS, EventType.UPDATE_ROWS_V1, EventType.PARTIAL_UPDATE_ROWS ->
                addRowsEvent(event, "rows changed");
            case EventType.DELETE_ROWS, EventType.DELETE_ROWS_V1 -> addRowsEvent(event, "rows deleted");
            case EventType.ROWS_QUERY, EventType.MARIADB_ANNOTATE_ROWS -> {
                // MySQL's event starts with a length, which is too short to be of use.
                ByteBuffer body = event.body().position(isMariaDb ? 0 : 1);
                comments.add("original statement: " + toSingleLine(RawEvent.readLossyText(body, body.remaining())));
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
            case EventType.XA_PREPARE -> fail("the transaction is an XA transaction");
            case EventType.BEGIN_LOAD_QUERY -> fail("the transaction has LOAD DATA in statement format");
            case EventType.INCIDENT -> fail("the server could not log all changes of the transaction");
            case EventType.VIEW_CHANGE -> {
                // A change of a replication group's members changes no row.
            }
            default -> {
                if (!event.isIgnorable()) {
                    fail("the transaction has an event of the unknown type " + event.type());
                }
            }
        }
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
        TableMap.Name name = TableMap.readName(body);
        return quoteIdentifier(name.schema()) + "." + quoteIdentifier(name.table());
    }

    private static String quoteIdentifier(String text) {
        return "`" + text.replace("`", "``") + "`";
    }

    private static String toSingleLine(String text) {
        return text.replaceAll("[\\s\\p{Cntrl}]+", " ").strip();
    }

    /** Row events must be preceded by the format description. After that event MySQL expects a GTID, and is told to generate one. */
    private void begin() {
        statements.add("BINLOG '\n" + formatDescription + "\n'");
        if (!isMariaDb) {
            statements.add("SET SESSION GTID_NEXT = 'AUTOMATIC'");
        }
        statements.add("BEGIN");
    }

    /** A {@code BINLOG} statement accepts no compressed event. */
    private void convertCompressed(RawEvent event) {
        try {
            RawEvent original = CompressedEvents.ofMariaDb(event).withChecksumIfIn(event);
            addSize(original.size() - event.size());
            convert(original);
        } catch (IOException | IrreversibleException e) {
            fail("a compressed event cannot be read: " + e.getMessage());
        }
    }

    private void convertQuery(QueryEvent query) {
        String prefix = query.prefix();
        if (prefix.equals("BEGIN")) {
            begin();
        } else if (prefix.equals("COMMIT") || prefix.equals("ROLLBACK")) {
            statements.add(prefix);
        } else if (prefix.startsWith("XA ")) {
            fail("the transaction is an XA transaction");
        } else if (query.errorCode() != 0) {
            fail("a statement was logged although it failed with error " + query.errorCode());
        } else {
            try {
                convertStatement(query, decode(query.schema()), decode(query.statement()));
            } catch (CharacterCodingException e) {
                fail("a statement has bytes that are not UTF-8 text");
            }
        }
    }

    private static String decode(ByteBuffer text) throws CharacterCodingException {
        return StandardCharsets.UTF_8.newDecoder().decode(text).toString();
    }

    private void convertStatement(QueryEvent query, String schema, String text) {
        StatementContext context = new StatementContext(query, isMariaDb);
        Optional<String> statement = ClientSyntax.forScript(text, context.hasBackslashEscapes());
        if (!context.isClientUtf8() && text.chars().anyMatch(c -> c > Byte.MAX_VALUE)) {
            fail("a statement is in a character set other than UTF-8");
        } else if (statement.isEmpty() || schema.chars().anyMatch(c -> c < ' ' || c == '\\' || c == ';')) {
            fail("the mysql client would split or alter a statement, such as the definition of a stored program");
        } else if (context.usesInvoker() && text.toUpperCase(Locale.ROOT).contains("CURRENT_USER")) {
            fail("a statement refers to CURRENT_USER");
        } else if (text.endsWith(" START TRANSACTION")) {
            fail("the transaction is a CREATE TABLE ... SELECT");
        } else {
            statements.add(context.setVariables());
            statements.add(context.setTimestamp());
            if (!schema.isEmpty() && !query.event().suppressesUse()) {
                statements.add("USE " + quoteIdentifier(schema));
            }
            addStatement(statement.get());
            statements.add("SET TIMESTAMP = DEFAULT");
        }
    }
}
