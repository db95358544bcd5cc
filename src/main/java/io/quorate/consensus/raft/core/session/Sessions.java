package io.quorate.consensus.raft.core.session;

import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.RequestId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.pcollections.AmortizedPQueue;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.PQueue;

/**
 * Raft's client sessions (thesis §6.3), which detect repeated requests: an immutable table of results by request ID.
 * The oldest results are evicted by count and by age. Age is measured in
 * log time, that is, by the timestamps of the log entries. The newest few thousand results are never evicted by age,
 * because a leader whose clock is hours ahead would otherwise clear the whole table. Adding a result takes logarithmic
 * time.
 *
 * <p>Call {@link #result} before applying a command with a request ID, and {@link #withResult} afterwards. The check
 * must happen when the command is applied, so that every node makes the same decision.
 */
public final class Sessions {

    /** The maximum number of requests in a table whose limits have not been raised by {@link #withExtendedLimits}. */
    public static final int MAX_REQUESTS = 10_000;

    /** Measured in log time. */
    public static final Duration MAX_AGE = Duration.ofHours(1);

    public static final Sessions EMPTY = withLimits(MAX_REQUESTS, MAX_AGE);

    public static final int EXTENDED_MAX_REQUESTS = 50_000;

    /**
     * The size limit of an extended table. It fits {@link #EXTENDED_MAX_REQUESTS} requests with IDs of the maximum
     * length, unless their results contain long error messages.
     */
    public static final long EXTENDED_MAX_BYTES = 16 * 1024 * 1024;

    private static final int ENTRY_OVERHEAD = 184;
    private static final byte VERSION = 1;
    private static final byte EXTENDED_VERSION = 2;

    /**
     * The eviction limits of a table.
     *
     * @param minRetained this many of the newest requests are never evicted by age
     */
    private record Limits(byte version, int maxRequests, int minRetained, long maxAgeMillis, long maxBytes) {}

    private static final Limits EXTENDED_LIMITS = new Limits(
            EXTENDED_VERSION, EXTENDED_MAX_REQUESTS, MAX_REQUESTS / 2, MAX_AGE.toMillis(), EXTENDED_MAX_BYTES);

    /** A result with its log time. */
    record StoredResult(RequestId request, Bytes result, long stampMillis) {
        long bytes() {
            return (long) ENTRY_OVERHEAD + request.text().length() + result.size();
        }
    }

    private final Limits limits;
    private final long bytes;
    private final PMap<String, Bytes> results;
    private final PQueue<StoredResult> resultsByAge;

    private Sessions(Limits limits, long bytes, PMap<String, Bytes> results, PQueue<StoredResult> resultsByAge) {
        this.limits = limits;
        this.bytes = bytes;
        this.results = results;
        this.resultsByAge = resultsByAge;
    }

    /** An empty table with custom limits, which must be the same on all nodes. */
    public static Sessions withLimits(int maxRequests, Duration maxAge) {
        return new Sessions(
                new Limits(VERSION, maxRequests, maxRequests / 2, maxAge.toMillis(), Long.MAX_VALUE),
                0,
                HashTreePMap.empty(),
                AmortizedPQueue.empty());
    }

    /**
     * Returns this table with a higher limit on the number of requests and an additional limit in bytes. All nodes must
     * switch at the same log entry. Quorate's first release cannot decode an extended table, and therefore cannot read
     * a snapshot that contains one.
     */
    public Sessions withExtendedLimits() {
        return limits.version() == EXTENDED_VERSION
                ? this
                : new Sessions(EXTENDED_LIMITS, bytes, results, resultsByAge);
    }

    /** The result of the request; empty if it was never applied or has been evicted. */
    public Optional<Bytes> result(RequestId request) {
        return Optional.ofNullable(results.get(request.text()));
    }

    /**
     * Adds a result, unless the request already has one.
     *
     * @param stampMillis the log time of the entry; never lower than in an earlier call
     */
    public Sessions withResult(RequestId request, Bytes result, long stampMillis) {
        if (results.containsKey(request.text())) {
            return this;
        }
        StoredResult newResult = new StoredResult(request, result, stampMillis);
        long totalBytes = bytes + newResult.bytes();
        PQueue<StoredResult> queue = resultsByAge.plus(newResult);
        PMap<String, Bytes> table = results.plus(request.text(), result);
        while (queue.size() > limits.maxRequests()
                || totalBytes > limits.maxBytes()
                || (queue.size() > limits.minRetained()
                        && queue.element().stampMillis() < stampMillis - limits.maxAgeMillis())) {
            totalBytes -= queue.element().bytes();
            table = table.minus(queue.element().request().text());
            queue = queue.minus();
        }
        return new Sessions(limits, totalBytes, table, queue);
    }

    public int size() {
        return resultsByAge.size();
    }

    /** Encodes the table, oldest first. Equal tables give equal bytes. */
    public Bytes encode() {
        ByteArrayOutputStream buffer = new ByteArrayOutputStream(16 + 64 * size());
        try (DataOutputStream out = new DataOutputStream(buffer)) {
            out.writeByte(limits.version());
            out.writeInt(size());
            for (StoredResult entry : resultsByAge) {
                out.writeUTF(entry.request().text());
                out.writeInt(entry.result().size());
                out.write(entry.result().unsafeArray());
                out.writeLong(entry.stampMillis());
            }
        } catch (IOException e) {
            throw new UncheckedIOException("unexpected I/O error while writing to a memory buffer", e);
        }
        return Bytes.wrap(buffer.toByteArray());
    }

    /**
     * Decodes a table with the default limits.
     *
     * @throws IllegalArgumentException if the bytes are not a valid table
     */
    public static Sessions decode(Bytes encoded) {
        return EMPTY.decodeWithSameLimits(encoded);
    }

    /** As {@link #decode}, with this table's limits. */
    public Sessions decodeWithSameLimits(Bytes encoded) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(encoded.unsafeArray()))) {
            byte version = in.readByte();
            if (version != VERSION && version != EXTENDED_VERSION) {
                throw new IllegalArgumentException("the request table has format version " + version
                        + ", but this node supports versions up to " + EXTENDED_VERSION + "; upgrade this node");
            }
            Sessions table = new Sessions(
                    version == EXTENDED_VERSION ? EXTENDED_LIMITS : limits,
                    0,
                    HashTreePMap.empty(),
                    AmortizedPQueue.empty());
            for (int remaining = in.readInt(); remaining > 0; remaining--) {
                RequestId request = new RequestId(in.readUTF());
                byte[] result = new byte[in.readInt()];
                in.readFully(result);
                // Nothing is evicted here: the restored table must equal that of a node that kept running.
                StoredResult entry = new StoredResult(request, Bytes.wrap(result), in.readLong());
                table = new Sessions(
                        table.limits,
                        table.bytes + entry.bytes(),
                        table.results.plus(request.text(), entry.result()),
                        table.resultsByAge.plus(entry));
            }
            return table;
        } catch (IOException | NegativeArraySizeException e) {
            throw new IllegalArgumentException(
                    "request table of " + encoded.size() + " bytes is truncated or damaged", e);
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Sessions that && List.copyOf(resultsByAge).equals(List.copyOf(that.resultsByAge));
    }

    @Override
    public int hashCode() {
        return List.copyOf(resultsByAge).hashCode();
    }

    @Override
    public String toString() {
        return size() + " requests";
    }
}
