package io.quorate.model.gtid;

/**
 * One MySQL GTID. It prints in the syntax of {@code SET GTID_NEXT}: {@code uuid:5} or {@code uuid:tag:5}.
 *
 * @param sequence from 1 to {@link GtidSet#MAX_SEQUENCE}
 */
public record Gtid(GtidSource source, long sequence) {

    public Gtid {
        if (sequence < 1 || sequence > GtidSet.MAX_SEQUENCE) {
            throw new IllegalArgumentException(
                    "GTID sequence number %d is outside the range 1 to 2^63-2".formatted(sequence));
        }
    }

    @Override
    public String toString() {
        return source + ":" + sequence;
    }
}
