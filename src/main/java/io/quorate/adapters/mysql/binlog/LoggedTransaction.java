package io.quorate.adapters.mysql.binlog;

import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Follows the events of one transaction to find its end. Sources: MySQL, {@code Transaction_boundary_parser}; MariaDB
 * manual, {@code GTID_EVENT}.
 */
final class LoggedTransaction {

    /** An XA transaction is logged in two parts, each with its own GTID. The rows are in the prepared part. */
    record XaPart(Kind kind, String xid) {
        enum Kind {
            PREPARE,
            COMMIT,
            ROLLBACK
        }
    }

    private static final int MARIADB_FLAGS_OFFSET = 12;
    private static final int MARIADB_STANDALONE = 1;
    private static final int MARIADB_GROUP_COMMIT_ID = 2;
    private static final int MARIADB_COMPLETED_XA = 128;

    private static final String XA_COMMIT = "XA COMMIT ";
    private static final String XA_ROLLBACK = "XA ROLLBACK ";

    private final GtidSet gtid;
    private boolean awaitsCommit;
    private boolean hasLostEvents;
    private Optional<XaPart> xaPart = Optional.empty();

    private LoggedTransaction(GtidSet gtid) {
        this.gtid = gtid;
    }

    /** Empty unless the event starts a transaction. */
    static Optional<LoggedTransaction> startedBy(RawEvent event) {
        return switch (event.type()) {
            case EventType.GTID, EventType.TAGGED_GTID ->
                Optional.of(new LoggedTransaction(OracleGtidSet.of(GtidEvents.mySql(event))));
            case EventType.ANONYMOUS_GTID -> Optional.of(new LoggedTransaction(OracleGtidSet.empty()));
            case EventType.MARIADB_GTID -> Optional.of(onMariaDb(event));
            default -> Optional.empty();
        };
    }

    /** MariaDB's GTID event also stands for {@code BEGIN}. */
    private static LoggedTransaction onMariaDb(RawEvent event) {
        LoggedTransaction transaction = new LoggedTransaction(MariaDbGtidSet.of(List.of(GtidEvents.mariaDb(event))));
        ByteBuffer body = event.body().position(MARIADB_FLAGS_OFFSET);
        int flags = body.get();
        transaction.awaitsCommit = (flags & MARIADB_STANDALONE) == 0;
        if ((flags & MARIADB_COMPLETED_XA) != 0) {
            if ((flags & MARIADB_GROUP_COMMIT_ID) != 0) {
                body.getLong();
            }
            // The statement, which may be compressed, corrects the kind if it is a readable XA ROLLBACK.
            transaction.setXaPart(XaPart.Kind.COMMIT, readXid(body, body.getInt(), body.get(), body.get()));
        }
        return transaction;
    }

    /** One GTID; empty for an anonymous transaction. */
    GtidSet gtid() {
        return gtid;
    }

    /** Whether a {@code BEGIN}, or MariaDB's GTID event in its place, has been read. */
    boolean awaitsCommit() {
        return awaitsCommit;
    }

    Optional<XaPart> xaPart() {
        return xaPart;
    }

    /** Whether the server recorded that it could not log all changes. */
    boolean hasLostEvents() {
        return hasLostEvents;
    }

    /** @return whether this event ends the transaction */
    boolean accept(RawEvent event) {
        return switch (event.type()) {
            case EventType.XID, EventType.TRANSACTION_PAYLOAD -> true;
            case EventType.QUERY -> acceptStatement(new QueryEvent(event).prefix());
            // COMMIT and ROLLBACK are shorter than the lowest log_bin_compress_min_len.
            case EventType.MARIADB_COMPRESSED_QUERY -> !awaitsCommit;
            case EventType.INCIDENT -> {
                hasLostEvents = true;
                yield !awaitsCommit;
            }
            case EventType.XA_PREPARE -> {
                ByteBuffer body = event.body();
                boolean isOnePhaseCommit = body.get() != 0;
                if (!isOnePhaseCommit) {
                    setXaPart(XaPart.Kind.PREPARE, readXid(body, body.getInt(), body.getInt(), body.getInt()));
                }
                yield true;
            }
            default -> false;
        };
    }

    private boolean acceptStatement(String statement) {
        if (statement.equals("BEGIN") || statement.startsWith("XA START ")) {
            awaitsCommit = true;
        } else if (statement.startsWith(XA_COMMIT)) {
            setXaPart(XaPart.Kind.COMMIT, statement.substring(XA_COMMIT.length()));
        } else if (statement.startsWith(XA_ROLLBACK)) {
            setXaPart(XaPart.Kind.ROLLBACK, statement.substring(XA_ROLLBACK.length()));
        }
        return !awaitsCommit || statement.equals("COMMIT") || statement.equals("ROLLBACK");
    }

    private void setXaPart(XaPart.Kind kind, String xid) {
        xaPart = Optional.of(new XaPart(kind, xid));
    }

    /** Formats the XID as servers do in the statements that they log. */
    private static String readXid(ByteBuffer body, int format, int globalIdLength, int branchLength) {
        Objects.checkFromIndexSize(globalIdLength, branchLength, body.remaining());
        byte[] id = new byte[globalIdLength + branchLength];
        body.get(id);
        HexFormat hex = HexFormat.of();
        return "X'" + hex.formatHex(id, 0, globalIdLength) + "',X'" + hex.formatHex(id, globalIdLength, id.length)
                + "'," + format;
    }
}
