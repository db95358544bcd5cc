package io.quorate.demo;

import ch.qos.logback.classic.Level;
import io.quorate.app.process.LogLevel;
import io.quorate.app.process.TemporaryFolder;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code quorate demo}. */
@Command(
        name = "demo",
        mixinStandardHelpOptions = true,
        description = "Starts a replication topology and three Quorate nodes that monitor it.")
public final class DemoCommand implements Callable<Integer> {

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before call()
    private CommandSpec spec;

    @Option(names = "--failover", description = "Kill the primary, show and verify the failover, then exit.")
    private boolean failover;

    @Option(
            names = "--kill-leader",
            description = "Kill the Raft leader; with --failover, at the same moment as the primary.")
    private boolean killLeader;

    @Option(
            names = "--isolate-dc",
            description = "Isolate the primary's data center while clients write to every server, then exit.")
    private boolean isolateDataCenter;

    @Option(
            names = "--rolling-restart",
            description = "Restart every server while a connection pool writes through the JDBC driver, then exit.")
    private boolean rollingRestart;

    /** Accepted for existing scripts. The demo never uses a proxy. */
    @Option(names = "--no-proxy", hidden = true)
    private boolean noProxy;

    @Option(
            names = "--port",
            defaultValue = "0",
            description = "Port of the web UI. Default: 3000, or any free port if 3000 is in use.")
    private int port;

    @Override
    public Integer call() throws IOException, InterruptedException {
        LogLevel.setUnlessOverridden(Level.WARN);
        if (rollingRestart && (failover || killLeader || isolateDataCenter)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--rolling-restart cannot be combined with --failover, --kill-leader or --isolate-dc");
        }
        if (noProxy && !rollingRestart) {
            throw new ParameterException(spec.commandLine(), "--no-proxy needs --rolling-restart");
        }
        if (isolateDataCenter) {
            if (failover || killLeader || port != 0) {
                throw new ParameterException(
                        spec.commandLine(), "--isolate-dc cannot be combined with --failover, --kill-leader or --port");
            }
            return new IsolationDemo(spec.commandLine().getOut()).run();
        }
        Demo demo = new Demo(spec.commandLine().getOut());
        TemporaryFolder folder = TemporaryFolder.create("quorate-demo", demo::stop);
        if (rollingRestart) {
            demo.runRollingRestart(folder.path(), port);
        } else {
            demo.run(folder.path(), port, new Demo.KillTargets(failover, killLeader));
        }
        return 0;
    }
}
