package io.quorate.sim.server;

/** When a leader last read one server. It may act on that reading, so no older statement may take effect afterwards. */
final class LeaderReads {

    private long epoch = -1;
    private long startedAt = -1;

    void add(long readEpoch, long readStartedAt) {
        epoch = Math.max(epoch, readEpoch);
        startedAt = Math.max(startedAt, readStartedAt);
    }

    /** @param abandonedAt {@link Long#MAX_VALUE} while the sender still waits for the reply */
    boolean haveOvertaken(long senderEpoch, long abandonedAt) {
        return epoch > senderEpoch || startedAt > abandonedAt;
    }
}
