package io.quorate.consensus.log;

/**
 * The size limits of the replicated state. Keys, metadata and histories have separate limits, so that a full key-value
 * store does not keep an operator from setting a downtime.
 *
 * @param keyValueBytes the limit of the key-value store, from which the other limits follow
 */
public record StoreQuota(long keyValueBytes) {

    /** The configuration key. */
    public static final String CONFIG_KEY = "StoreQuotaMegabytes";

    private static final long MIB = 1024 * 1024;

    /** The upper limit for the key-value store, chosen so that a snapshot of the whole state stays below 2 GiB. */
    private static final long MAX_KEY_VALUE_BYTES = 512 * MIB;

    /** @param megabytes the value of {@link #CONFIG_KEY}; 0 for an eighth of this JVM's heap */
    public static StoreQuota configured(int megabytes) {
        long bytes = megabytes == 0 ? Runtime.getRuntime().maxMemory() / 8 : megabytes * MIB;
        return new StoreQuota(Math.min(MAX_KEY_VALUE_BYTES, bytes));
    }

    /**
     * The combined limit for known servers, tags, downtimes, aliases, policies, pools, host attributes and access
     * tokens.
     */
    long metadataBytes() {
        return keyValueBytes / 2;
    }

    /** The limit for each history. */
    long historyBytes() {
        return Math.max(8 * MIB, keyValueBytes / 4);
    }

    /** The limit for the pending client writes of one node. */
    long pendingBytes() {
        return Math.max(4 * MIB, Math.min(16 * MIB, keyValueBytes / 8));
    }
}
