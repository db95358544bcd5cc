package io.quorate.consensus.log;

import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.transfer.Checksums;
import io.quorate.consensus.statemachine.Outcome;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32;

/**
 * Encodes the {@link Outcome} that is stored under a request ID, so that a retry gets the same result.
 *
 * <p>Since log format 2, the result of a key-value write starts with a fingerprint of that write, which detects a
 * request ID that is reused for a different write. Other changes get no fingerprint, because they carry timestamps that
 * differ between retries. Their request IDs include a digest of the request instead.
 */
final class OutcomeCodec {

    private static final byte DONE = 0;
    private static final byte REFUSED = 1;
    private static final byte FINGERPRINT = 2;

    private OutcomeCodec() {}

    static Bytes encode(Outcome outcome) {
        return encode(outcome, new byte[0]);
    }

    static Bytes encodeWithFingerprint(Outcome outcome, Bytes command) {
        return encode(
                outcome,
                ByteBuffer.allocate(1 + Long.BYTES)
                        .put(FINGERPRINT)
                        .putLong(fingerprint(command))
                        .array());
    }

    private static Bytes encode(Outcome outcome, byte[] prefix) {
        byte[] body = outcome.fold(
                id -> ByteBuffer.allocate(Long.BYTES).putLong(id).array(),
                reason -> reason.getBytes(StandardCharsets.UTF_8));
        return Bytes.wrap(ByteBuffer.allocate(prefix.length + 1 + body.length)
                .put(prefix)
                .put(outcome.isDone() ? DONE : REFUSED)
                .put(body)
                .array());
    }

    /** @throws ChangeRejected if the result belongs to another command */
    static Outcome decode(Bytes result, Bytes command) {
        ByteBuffer in = ByteBuffer.wrap(result.unsafeArray());
        byte kind = in.get();
        if (kind == FINGERPRINT) {
            if (in.getLong() != fingerprint(command)) {
                throw new ChangeRejected(
                        ChangeRejected.Reason.REQUEST_ID_REUSED,
                        "the request ID was already used for a different write; send this write with a new ID");
            }
            kind = in.get();
        }
        return kind == DONE
                ? new Outcome.Done(in.getLong())
                : Outcome.refused(StandardCharsets.UTF_8.decode(in).toString());
    }

    /** Detects accidental reuse of an ID; not a cryptographic hash. */
    private static long fingerprint(Bytes command) {
        CRC32 crc = new CRC32();
        crc.update(command.unsafeArray());
        return ((long) Checksums.crc32c(command) << 32) | crc.getValue();
    }
}
