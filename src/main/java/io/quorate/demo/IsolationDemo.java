package io.quorate.demo;

import io.quorate.app.process.TemporaryFolder;
import io.quorate.demo.sandbox.DataCenterNetwork;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** {@code demo --isolate-dc}. It runs in a user and network namespace of its own, and so needs no root. */
final class IsolationDemo {
    private static final String IN_NAMESPACE_PROPERTY = "quorate.demo.inside";

    private final Console console;

    IsolationDemo(PrintWriter out) {
        this.console = new Console(out);
    }

    /** Returns the exit status. */
    int run() throws IOException, InterruptedException {
        try (Sandbox sandbox = Sandbox.open(console::println)) {
            // Fetching the MySQL distribution may need the host's network, so do it before entering the namespace.
            ServerDistribution distribution = sandbox.firstAvailable(ServerDistribution.preferred());
            if (!Boolean.getBoolean(IN_NAMESPACE_PROPERTY)) {
                return runInNamespace();
            }
            try (DataCenters dataCenters = new DataCenters(DemoNode.currentJavaCommand())) {
                TemporaryFolder folder = TemporaryFolder.create("quorate-demo", dataCenters::close);
                console.println("Starting three data centers, each with a node, " + distribution + " and a client …");
                dataCenters.start(sandbox, distribution, folder.path(), Map.of());
                demonstrateIsolation(dataCenters);
                return 0;
            }
        }
    }

    private static int runInNamespace() throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("unshare", "--net"));
        if (!System.getProperty("user.name").equals("root")) {
            command.add("--map-root-user");
        }
        DataCenterNetwork.unavailabilityReason(command).ifPresent(reason -> {
            throw new DemoFailed("--isolate-dc cannot create network namespaces (" + reason
                    + "). Install util-linux and iproute2, and allow user namespaces or run as root");
        });
        command.addAll(List.of("sh", "-ec", "PATH=$PATH:/usr/sbin:/sbin; ip link set lo up; exec \"$@\"", "sh"));
        command.addAll(DemoNode.currentJavaCommand());
        command.addAll(List.of(
                "-D" + IN_NAMESPACE_PROPERTY + "=true",
                "-Duser.name=root",
                "-Duser.home=" + System.getProperty("user.home"),
                "io.quorate.app.Main",
                "demo",
                "--isolate-dc"));
        Process childProcess = new ProcessBuilder(command).inheritIO().start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            childProcess.destroy();
            childProcess.onExit().join();
        }));
        return childProcess.waitFor();
    }

    private void demonstrateIsolation(DataCenters dataCenters) throws InterruptedException {
        SandboxServer oldPrimary = dataCenters.servers().get(0);
        console.println(
                "Isolating dc1, which contains the primary " + oldPrimary.key() + "; its client keeps writing …");
        DataCenters.Isolation isolation = dataCenters.isolate(0);
        console.printTimed(isolation.lastWriteOnOldPrimary().toMillis(), "last write acknowledged in dc1");
        dataCenters
                .get(isolation.successorDataCenter(), "v2/fleet")
                .ifPresent(new DemoTimeline(console, isolation.startedAt())::print);
        console.printTimed(
                isolation.firstWriteOnNewPrimary().toMillis(),
                "first write accepted in dc" + (isolation.successorDataCenter() + 1));
        if (isolation.writeGap().isNegative()) {
            throw new DemoFailed("the old and new primaries accepted writes at the same time\n" + dataCenters.logs());
        }
        console.println("The node in dc1 set the primary read-only "
                + isolation.writeGap().toMillis() + " ms before the new primary accepted a write.");
        dataCenters.healAfterFailover(0);
        console.println("The network is reconnected, and " + oldPrimary.key() + " stays fenced.");
        console.println(
                "Replication is asynchronous here: rows written after the isolation but before fencing exist only in dc1.");
    }
}
