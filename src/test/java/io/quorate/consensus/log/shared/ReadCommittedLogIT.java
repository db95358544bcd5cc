package io.quorate.consensus.log.shared;

import java.util.Map;

/** Repeats the tests at NDB's isolation level. */
class ReadCommittedLogIT extends SharedLogIT {

    @Override
    Map<String, ?> backendSettings() {
        return SharedLogs.READ_COMMITTED;
    }
}
