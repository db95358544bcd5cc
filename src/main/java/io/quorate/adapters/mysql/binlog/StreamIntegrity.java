package io.quorate.adapters.mysql.binlog;

import java.io.IOException;

/**
 * Checks that a stream by position has every event of its files, whole and once. A damaged event could be any event, so the
 * events outside the wanted transactions are checked too. Not thread-safe.
 */
final class StreamIntegrity {

    private static final long UNKNOWN = -1;

    private enum Next {
        FORMAT_DESCRIPTION,
        FIRST_EVENT,
        ANY
    }

    private Next next = Next.FORMAT_DESCRIPTION;

    /** The low 32 bits of the position of the next event. */
    private long position = UNKNOWN;

    void check(RawEvent event) throws IOException {
        if (event.isArtificial()) {
            require(event.type() == EventType.ROTATE);
            next = Next.FORMAT_DESCRIPTION;
            return;
        }
        require(event.isFormatDescription() == (next == Next.FORMAT_DESCRIPTION));
        boolean isFirst = next == Next.FIRST_EVENT;
        if (isFirst && event.type() == EventType.MARIADB_START_ENCRYPTION) {
            // The server changes this event when it sends it. Older versions leave it out.
            return;
        }
        require(!event.isCorrupt());
        if (event.isFormatDescription()) {
            // It has no position if the stream starts later in the file.
            position = event.endPosition() == 0 ? UNKNOWN : event.endPosition();
            next = Next.FIRST_EVENT;
            return;
        }
        // A format description that denies the checksums is damaged itself.
        require(!isFirst || !event.hasUnannouncedChecksum());
        next = Next.ANY;
        if (position == UNKNOWN || (isFirst && event.type() == EventType.MARIADB_GTID_LIST)) {
            position = event.endPosition() == 0 ? UNKNOWN : event.endPosition();
        } else {
            position = (position + event.size()) & BinlogCopy.POSITION_MASK;
            require(event.endPosition() == 0 || event.endPosition() == position);
        }
    }

    private static void require(boolean condition) throws IOException {
        if (!condition) {
            throw new IOException("an event is damaged, missing or out of place");
        }
    }
}
