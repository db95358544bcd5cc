package io.quorate.control.act.operations.plan.server;

import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Verdict;
import java.util.Optional;

/** Preconditions for operations on a server's binary logs. */
final class BinaryLogChecks {

    private BinaryLogChecks() {}

    static Checked<Instance> requireBinaryLog(Instance instance) {
        return instance.binaryLog().isEnabled()
                ? Checked.of(instance)
                : Checked.refused(RefusalCode.WRONG_STATE, instance.key() + " has no binary log");
    }

    /** Refuses a file that has a different base name or is newer than the current binary log. */
    static Optional<Refusal> checkFileExists(Instance instance, String file) {
        String currentFile = instance.binaryLog().coordinates().file();
        boolean hasSameBaseName = baseName(file).equals(baseName(currentFile));
        boolean exists = BinlogCoordinates.binary(file, 0).compareTo(BinlogCoordinates.binary(currentFile, 0)) <= 0;
        return hasSameBaseName && exists
                ? Optional.empty()
                : Optional.of(Refusal.of(
                        RefusalCode.BAD_ARGUMENT,
                        "'" + file + "' is not a binary log of " + instance.key() + ", whose current binary log is "
                                + currentFile));
    }

    private static String baseName(String file) {
        return file.substring(0, Math.max(0, file.lastIndexOf('.')));
    }

    /** Whether the replica is done with the binary logs that precede the given file. */
    static Verdict isDoneWithLogs(Member replica, InstanceKey source, String file) {
        Optional<ReplicationChannel> channel = replica.instance().stream()
                .flatMap(instance -> instance.channels().stream())
                .filter(c -> c.source().reattached().equals(source))
                .findFirst();
        if (channel.isEmpty()) {
            return Verdict.allowed();
        }
        BinlogCoordinates executed = channel.get().executedCoordinates();
        if (executed.compareTo(BinlogCoordinates.binary(file, 0)) <= 0) {
            return Verdict.refused(replica.key() + " has executed up to " + executed + " only");
        }
        return replica.isLastCheckValid() ? Verdict.allowed() : Verdict.unknown(replica.key() + " is unreachable");
    }
}
