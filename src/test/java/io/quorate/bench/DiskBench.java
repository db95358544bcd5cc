package io.quorate.bench;

import io.quorate.app.FailingDisk;
import io.quorate.app.FailingDisk.Fault;
import io.quorate.app.FailingDisk.Outage;
import io.quorate.demo.sandbox.ServerDistribution;
import java.util.Map;

/**
 * Times how soon a primary with a failed volume is reported and replaced. Fails if an acknowledged row is lost. Needs
 * root.
 *
 * <p>Arguments: number of runs (default 5), version (default {@code MYSQL_8_4}), fault (default {@code FULL}).
 */
public final class DiskBench {

    private DiskBench() {}

    public static void main(String[] args) {
        int runs = args.length > 0 ? Integer.parseInt(args[0]) : 5;
        ServerDistribution distribution =
                args.length > 1 ? ServerDistribution.valueOf(args[1]) : ServerDistribution.MYSQL_8_4;
        Fault fault = args.length > 2 ? Fault.valueOf(args[2]) : Fault.FULL;
        if (fault == Fault.FROZEN || fault == Fault.FULL_TEMPORARY) {
            throw new IllegalArgumentException(
                    fault + " causes no failover; use FULL, FULL_LOGS, FULL_DATA or READ_ONLY");
        }
        Report.begin("Failed volume of a primary: " + fault + ", " + distribution + ", recommended sample");
        double[] critical = new double[runs];
        double[] resumed = new double[runs];
        for (int run = 0; run < runs; run++) {
            try (FailingDisk disk = FailingDisk.start(distribution, "primary", fault, Map.of())) {
                Outage outage = disk.failAndAwaitFailover();
                critical[run] = outage.untilCritical().toMillis() / 1000.0;
                resumed[run] = outage.untilWritesResume().toMillis() / 1000.0;
            }
            Report.line("run %d: critical after %.1f s, writes after %.1f s", run + 1, critical[run], resumed[run]);
        }
        Report.line("critical, in seconds: %s", new Series(critical).summary("%.1f"));
        Report.line("writes resume, in seconds: %s", new Series(resumed).summary("%.1f"));
        System.exit(0);
    }
}
