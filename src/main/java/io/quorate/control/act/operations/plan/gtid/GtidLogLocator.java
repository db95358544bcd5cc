package io.quorate.control.act.operations.plan.gtid;

import io.quorate.model.gtid.OracleGtidSet;
import java.util.ArrayList;
import java.util.List;

/** Finds the binary log files that contain given transactions, using the {@code Previous_gtids} event of each file. */
public final class GtidLogLocator {

    /** A binary log file and its {@code Previous_gtids}. */
    public record LogStart(String file, OracleGtidSet previousGtids) {}

    private GtidLogLocator() {}

    /**
     * Returns the files that contain any of the wanted transactions, in order.
     *
     * @param logs all binary log files, oldest first
     * @param wantedGtids transactions older than the first file are ignored
     */
    public static List<String> locate(List<LogStart> logs, OracleGtidSet wantedGtids) {
        List<String> files = new ArrayList<>();
        OracleGtidSet remainingGtids = wantedGtids;
        for (int i = 0; i < logs.size(); i++) {
            OracleGtidSet gtidsInLaterFiles =
                    remainingGtids.subtract(logs.get(i).previousGtids());
            if (i > 0 && !gtidsInLaterFiles.equals(remainingGtids)) {
                files.add(logs.get(i - 1).file());
            }
            remainingGtids = gtidsInLaterFiles;
        }
        if (!remainingGtids.isEmpty() && !logs.isEmpty()) {
            files.add(logs.get(logs.size() - 1).file());
        }
        return files;
    }
}
