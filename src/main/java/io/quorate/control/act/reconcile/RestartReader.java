package io.quorate.control.act.reconcile;

import io.quorate.adapters.mysql.BinaryLogFile;
import io.quorate.adapters.mysql.BinaryLogs;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.binlog.BinlogCopy;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.consensus.statemachine.LosslessEndChange;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import io.quorate.model.LogEnding;
import io.quorate.model.LosslessEnd;
import io.quorate.model.LosslessEnd.Restart;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads from a failed primary's binary log how its process ended, and adds that to its {@link LosslessEnd}. Blocks. */
record RestartReader(RecoveryServices services, InstanceKey server, LosslessEnd end) {

    private static final Logger LOG = LoggerFactory.getLogger(RestartReader.class);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /** Returns the minimum time until the next attempt. */
    Duration run(Consumer<Set<InstanceKey>> probeNow) {
        Restart restart;
        try (ServerGateway gateway = services.gateways().withTimeout(server, READ_TIMEOUT)) {
            restart = read(gateway.binaryLogs());
        } catch (ServerException e) {
            LOG.warn("Cannot read how the binary log of {} ends: {}", server, e.getMessage());
            if (e.failure().isUnreachable()) {
                return RETRY_DELAY;
            }
            restart = Restart.UNREADABLE;
        }
        services.commit(new LosslessEndChange.RecordRestart(server, end.recoveryUid(), restart));
        probeNow.accept(Set.of(server));
        return Duration.ZERO;
    }

    /** No file may be missing, because a start may have begun that one. */
    private Restart read(BinaryLogs logs) throws ServerException {
        List<String> files = logs.list().stream()
                .map(BinaryLogFile::name)
                .dropWhile(file -> !file.equals(end.failure().binlogFile()))
                .toList();
        for (String file : files.stream().skip(1).toList()) {
            if (logs.isBegunByStart(file)) {
                return new Restart(readEnding(logs, file), logs.previousGtids(file));
            }
        }
        return Restart.UNREADABLE;
    }

    /** A replica's position saves reading the whole file, but may belong to an earlier source. */
    private LogEnding readEnding(BinaryLogs logs, String nextFile) throws ServerException {
        GtidSet replicated = end.successorsGtids().orElseThrow();
        String lastFile = end.failure().binlogFile();
        BinlogCoordinates position = end.failure()
                .replicatedUpTo()
                .filter(coordinates -> coordinates.file().equals(lastFile))
                .orElse(null);
        if (position != null) {
            try {
                return logs.endingBefore(nextFile, position, replicated);
            } catch (ServerException e) {
                if (e.failure().isUnreachable()) {
                    throw e;
                }
            }
        }
        return logs.endingBefore(
                nextFile, BinlogCoordinates.binary(lastFile, BinlogCopy.FIRST_EVENT_POSITION), replicated);
    }
}
