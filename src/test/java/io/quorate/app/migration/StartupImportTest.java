package io.quorate.app.migration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.app.settings.Features;
import io.quorate.config.Configuration;
import io.quorate.config.ConfigurationLoader;
import io.quorate.consensus.log.LogUnavailable;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.HousekeepingChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.observe.readmodel.FakeLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartupImportTest {
    private final SampleBackend sample = SampleBackend.withPlaceholderHosts();

    @TempDir
    private Path folder;

    static Configuration configuration(Path folder, Map<String, ?> overrides) throws IOException {
        Map<String, Object> settings = new HashMap<>(Map.of(
                "BackendDB",
                "sqlite",
                "SQLite3DataFile",
                folder.resolve("absent.db").toString(),
                "MySQLTopologyUser",
                "u"));
        settings.putAll(overrides);
        Path file = folder.resolve("conf.json");
        new ObjectMapper().writeValue(file.toFile(), settings);
        return new ConfigurationLoader(Features.configEnvironment())
                .load(file)
                .configuration()
                .orElseThrow();
    }

    private Configuration configurationWithImportSource() throws Exception {
        return configuration(
                folder,
                Map.of(
                        "SQLite3DataFile",
                        sample.writeSqliteFile(folder, "orchestrator").toString()));
    }

    private StartupImport startupImport(Configuration configuration, ReplicatedLog log) {
        return new StartupImport(
                configuration,
                log,
                () -> CompletableFuture.completedFuture(null),
                Runnable::run,
                InstantSource.fixed(sample.now));
    }

    /** Wraps the log so that proposals fail after the given number of changes, as if the leader had died. */
    private static ReplicatedLog logFailingAfter(int changeCount, FakeLog log) {
        return (ReplicatedLog) java.lang.reflect.Proxy.newProxyInstance(
                FakeLog.class.getClassLoader(),
                new Class<?>[] {ReplicatedLog.class},
                (proxy, method, arguments) -> method.getName().equals("propose")
                                && log.changeTypes().size()
                                                + log.state()
                                                        .recoveries()
                                                        .steps()
                                                        .size()
                                        >= changeCount
                        ? CompletableFuture.failedFuture(new LogUnavailable("no leader"))
                        : method.invoke(log, arguments));
    }

    @Test
    void theNextLeaderCompletesAnImportInterruptedAtAnyPoint() throws Exception {
        Configuration configuration = configurationWithImportSource();
        FakeLog uninterruptedLog = new FakeLog();
        assertThat(startupImport(configuration, uninterruptedLog).run()).isCompleted();
        sample.assertImported(uninterruptedLog.state());
        for (int changeCount = 0; changeCount <= uninterruptedLog.changeTypes().size(); changeCount++) {
            FakeLog log = new FakeLog();
            assertThat(startupImport(configuration, logFailingAfter(changeCount, log))
                            .run())
                    .isCompletedExceptionally();
            if (!log.state().fleet().known().isEmpty()) {
                sample.assertImported(log.state());
            }
            assertThat(startupImport(configuration, log).run()).isCompleted();
            assertThat(log.state()).as("after %d changes", changeCount).isEqualTo(uninterruptedLog.state());
        }
    }

    @Test
    void aLeaderThatCannotCompleteTheImportDisablesRecoveries() throws Exception {
        FakeLog log = new FakeLog();
        startupImport(configurationWithImportSource(), logFailingAfter(1, log)).run();
        assertThat(log.state().recoveries().areRecoveriesDisabled()).isFalse();
        assertThat(startupImport(configuration(folder, Map.of()), log).run()).isCompleted();
        assertThat(log.state().recoveries().areRecoveriesDisabled()).isTrue();
    }

    @Test
    void anEarlyDiscoveryWaitsForTheImport() throws Exception {
        FakeLog log = new FakeLog();
        assertThat(startupImport(configurationWithImportSource(), log)
                        .logWithDeferredDiscovery()
                        .propose(new FleetChange.Discover(new TreeSet<>(sample.servers))))
                .isCompleted();
        sample.assertImported(log.state());
    }

    @Test
    void skipsTheImportIfTheStoreHasDataOrAnImportAlreadyRan() throws Exception {
        FakeLog logWithData = new FakeLog();
        logWithData.propose(new FleetChange.Discover(new TreeSet<>(sample.servers)));
        FakeLog logEmptiedAfterImport = new FakeLog();
        startupImport(configurationWithImportSource(), logEmptiedAfterImport).run();
        Instant later = sample.now.plus(Duration.ofDays(30));
        logEmptiedAfterImport.propose(new FleetChange.Forget(sample.servers, sample.now));
        logEmptiedAfterImport.propose(new HousekeepingChange.RemoveExpired(later, later, later));
        for (FakeLog log : List.of(logWithData, logEmptiedAfterImport)) {
            ReplicatedState stateBefore = log.state();
            assertThat(startupImport(configurationWithImportSource(), log).run())
                    .isCompleted();
            assertThat(log.state()).isSameAs(stateBefore);
        }
    }
}
