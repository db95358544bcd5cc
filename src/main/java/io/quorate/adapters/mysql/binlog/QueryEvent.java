package io.quorate.adapters.mysql.binlog;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * The parts of a query event. Its post-header holds thread ID, execution time, schema name length, error code and status
 * length. The status variables, the schema name, a zero byte and the statement follow.
 */
record QueryEvent(RawEvent event) {

    private static final int SCHEMA_LENGTH_OFFSET = 8;
    private static final int ERROR_CODE_OFFSET = 9;
    private static final int STATUS_LENGTH_OFFSET = 11;
    private static final int POST_HEADER_BYTES = 13;

    /** Longer than any statement that begins or ends a transaction; an XID has at most 256 hexadecimal digits. */
    private static final int PREFIX_BYTES = 512;

    long threadId() {
        return Integer.toUnsignedLong(event.body().getInt(0));
    }

    /** Not zero if the statement failed after it had changed a nontransactional table. */
    int errorCode() {
        return Short.toUnsignedInt(event.body().getShort(ERROR_CODE_OFFSET));
    }

    ByteBuffer statusVariables() {
        ByteBuffer body = event.body();
        return body.slice(POST_HEADER_BYTES, Short.toUnsignedInt(body.getShort(STATUS_LENGTH_OFFSET)))
                .order(ByteOrder.LITTLE_ENDIAN);
    }

    ByteBuffer schema() {
        ByteBuffer body = event.body();
        return body.slice(POST_HEADER_BYTES + statusVariables().remaining(), body.get(SCHEMA_LENGTH_OFFSET) & 0xff);
    }

    /** In the client's character set, but string literals can hold any bytes. */
    ByteBuffer statement() {
        return event.body()
                .position(POST_HEADER_BYTES + statusVariables().remaining() + schema().remaining() + 1)
                .slice();
    }

    /** The start of the statement, for comparison with the statements that the server writes around a transaction. */
    String prefix() {
        ByteBuffer statement = statement();
        return StandardCharsets.ISO_8859_1
                .decode(statement.limit(Math.min(statement.limit(), PREFIX_BYTES)))
                .toString();
    }
}
