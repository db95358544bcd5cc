package io.quorate.adapters.hooks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.config.hooks.HookPoint.AfterFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HookRunnerTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    @SuppressWarnings("NullAway.Init") // filled by JUnit
    private Path folder;

    private final List<String> events = new ArrayList<>();

    @BeforeAll
    static void assumeBashIsInstalled() {
        if (!new Shell("bash").isFound()) {
            Assumptions.abort("bash is not installed");
        }
    }

    @Test
    void usesTheSingularWhenThereIsOneHookToRun() {
        assertThat(new HookEvent.ListStarted(HookPoint.POST_FAILOVER, 1).describe())
                .isEqualTo("PostFailoverProcesses: 1 hook to run");
    }

    @Test
    void runsInOrderWithEnvironmentAndPlaceholders() {
        HookResult result = run(
                HookPoint.POST_FAILOVER,
                SampleHookContexts.afterRecovery(),
                "echo one {failedHost} $ORC_SUCCESSOR_HOST $QUORATE_SUCCESSOR_PORT",
                "echo two >&2; echo \"${ORC_COUNT_LOST_REPLICAS-none} {countLostReplicas}\"");

        assertThat(result).isInstanceOf(HookResult.Passed.class);
        assertThat(result.outcomes())
                .extracting(HookOutcome::outputTail)
                .containsExactly("one db1 db2 3307\n", "two\nnone 1\n");
        assertThat(events).hasSize(6);
        assertThat(events.get(0)).isEqualTo("PostFailoverProcesses: 2 hooks to run");
        assertThat(events.get(1))
                .isEqualTo("PostFailoverProcesses: hook 1 of 2 starts: echo one db1 $ORC_SUCCESSOR_HOST"
                        + " $QUORATE_SUCCESSOR_PORT");
        assertThat(events.get(2)).startsWith("PostFailoverProcesses: hook 1 exited with status 0 after 0.");
        assertThat(events.get(5)).isEqualTo("PostFailoverProcesses: done");
    }

    @Test
    void aVetoSkipsLaterHooksAndReportsItsReason() {
        HookResult result = run(
                HookPoint.PRE_FAILOVER,
                SampleHookContexts.deadPrimary(),
                "true",
                "echo first; echo not today; exit 3",
                "touch " + folder.resolve("third"));

        assertThat(result.outcomes()).hasSize(2);
        List<HookResult.Failed> failures = new ArrayList<>();
        result.onFailure(failures::add);
        assertThat(failures).singleElement().satisfies(failure -> {
            assertThat(failure.firstFailure().termination()).isEqualTo(new HookOutcome.Exited(3));
            assertThat(failure.firstFailure().outputTail()).isEqualTo("first\nnot today\n");
            assertThat(failure.reason())
                    .startsWith("PreFailoverProcesses: hook 2 exited with status 3 after 0.")
                    .endsWith("s, last output: not today");
        });
        assertThat(folder.resolve("third")).doesNotExist();
    }

    @Test
    void aFailedPostFailoverHookDoesNotStopLaterHooks() {
        HookResult result = run(HookPoint.POST_FAILOVER, SampleHookContexts.afterRecovery(), "exit 1", "echo here");

        assertThat(result).isInstanceOf(HookResult.Failed.class);
        assertThat(result.outcomes()).extracting(HookOutcome::isSuccess).containsExactly(false, true);
    }

    @Test
    void theCallerCanContinueAfterAVeto() {
        HookRunner runner = HookRunner.of(settings(HookPoint.PRE_FAILOVER, TIMEOUT, "exit 1", "echo here"));

        assertThat(runner.run(
                                HookPoint.PRE_FAILOVER,
                                SampleHookContexts.deadPrimary(),
                                AfterFailure.CONTINUE,
                                this::recordEvent)
                        .outcomes())
                .hasSize(2);
    }

    @Test
    void anEmptyHookListPasses() {
        HookResult result = run(HookPoint.PRE_FAILOVER, SampleHookContexts.deadPrimary());

        assertThat(result).isInstanceOf(HookResult.Passed.class);
        assertThat(events).containsExactly("PreFailoverProcesses: no hooks", "PreFailoverProcesses: done");
    }

    @Test
    void aTimeoutKillsTheHookAndAllItsDescendants() throws IOException {
        String childThatIgnoresSigterm =
                "(trap '' TERM; echo $BASHPID; sleep 300 & echo $!; wait; sleep 300) >> " + pidFile();
        String orphanedChild = "(sleep 300 & echo $! >> " + pidFile() + ")";
        HookSettings settings = settings(
                HookPoint.PRE_FAILOVER,
                Duration.ofSeconds(3),
                childThatIgnoresSigterm + " &\n" + orphanedChild + "\necho waiting; sleep 300");

        HookResult result = HookRunner.of(settings)
                .run(HookPoint.PRE_FAILOVER, SampleHookContexts.deadPrimary(), this::recordEvent);

        HookOutcome outcome = result.outcomes().get(0);
        assertThat(outcome.termination()).isEqualTo(new HookOutcome.TimedOut(Duration.ofSeconds(3)));
        assertThat(outcome.outputTail()).isEqualTo("waiting\n");
        assertThat(outcome.elapsed()).isLessThan(Duration.ofSeconds(60));
        List<String> startedPids = Files.readAllLines(pidFile());
        assertThat(startedPids).hasSize(3).noneMatch(HookRunnerTest::isRunning);
    }

    @Test
    void anAsynchronousHookIsNotAwaitedButItsExitIsReported() throws Exception {
        Path releaseFile = folder.resolve("go");
        String waitingHook =
                "for i in {1..200}; do [ -e " + releaseFile + " ] && echo released && exit 5; sleep 0.1; done &";
        BlockingQueue<HookEvent> receivedEvents = new LinkedBlockingQueue<>();

        HookResult result = HookRunner.of(settings(HookPoint.PRE_FAILOVER, TIMEOUT, waitingHook, "echo second"))
                .run(HookPoint.PRE_FAILOVER, SampleHookContexts.deadPrimary(), receivedEvents::add);

        assertThat(result).isInstanceOf(HookResult.Passed.class);
        assertThat(result.outcomes().get(0).termination()).isEqualTo(new HookOutcome.Detached());
        assertThat(receivedEvents.stream().filter(HookEvent.Finished.class::isInstance))
                .hasSize(1);
        Files.createFile(releaseFile);
        receivedEvents.clear();
        HookEvent finishedEvent =
                Optional.ofNullable(receivedEvents.poll(20, TimeUnit.SECONDS)).orElseThrow();
        assertThat(finishedEvent.describe())
                .contains("hook 1 exited with status 5")
                .endsWith("last output: released");
    }

    @Test
    void keepsOnlyTheTailOfALongOutput() {
        HookResult result = run(
                HookPoint.PRE_FAILOVER,
                SampleHookContexts.deadPrimary(),
                "head -c 3000000 /dev/zero | tr '\\0' x; echo end");

        assertThat(result.outcomes().get(0).outputTail())
                .hasSize(OutputTail.MAX_BYTES + 1)
                .startsWith("…xxx")
                .endsWith("xend\n");
    }

    @Test
    void doesNotWaitForAChildThatAHookLeavesInTheBackground() {
        HookResult result = run(HookPoint.PRE_FAILOVER, SampleHookContexts.deadPrimary(), "sleep 60 & echo started");

        assertThat(result.outcomes().get(0).elapsed()).isLessThan(Duration.ofSeconds(50));
        assertThat(result.outcomes().get(0).outputTail()).isEqualTo("started\n");
    }

    @Test
    void theScriptFileIsPrivateAndDeletedAfterwards() {
        String tail = run(HookPoint.PRE_FAILOVER, SampleHookContexts.deadPrimary(), "stat -c %a \"$0\"; echo \"$0\"")
                .outcomes()
                .get(0)
                .outputTail();

        assertThat(tail).startsWith("600\n");
        assertThat(Path.of(tail.lines().skip(1).findFirst().orElseThrow())).doesNotExist();
    }

    @Test
    void environmentVariablesThatHoldSecretsAreNotPassedToHooks() {
        Assumptions.assumeTrue(System.getenv("HOME") != null, "HOME is not set");
        HookSettings settings = HookSettings.of(
                Map.of(HookPoint.PRE_FAILOVER, List.of("printenv HOME || echo none", "echo ${PATH:+some}")),
                "bash",
                TIMEOUT,
                Set.of("HOME"));

        assertThat(HookRunner.of(settings)
                        .run(HookPoint.PRE_FAILOVER, SampleHookContexts.deadPrimary(), this::recordEvent)
                        .outcomes())
                .extracting(HookOutcome::outputTail)
                .containsExactly("none\n", "some\n");
    }

    @Test
    void aRoleSwapPassesBothServersAsArguments() {
        HookResult result = run(
                HookPoint.POST_TAKE_PRIMARY,
                new RoleSwap("swap", SampleHookContexts.SUCCESSOR, SampleHookContexts.PRIMARY),
                "echo $1 $2 $ORC_SUCCESSOR_HOST $ORC_FAILED_HOST ${ORC_FAILED_PORT-none} {failedHost}");

        assertThat(result.outcomes().get(0).outputTail())
                .isEqualTo("db2:3307 db1:3306 db2:3307 db1:3306 none {failedHost}\n");
    }

    @Test
    void aMissingShellFailsTheHookAndIsReportedAtStartup() {
        HookSettings settings =
                HookSettings.of(Map.of(HookPoint.PRE_FAILOVER, List.of("true")), "/nowhere/bash", TIMEOUT, Set.of());

        assertThat(settings.warnings()).singleElement().asString().contains("'/nowhere/bash' is not on the PATH");
        assertThat(HookRunner.of(settings)
                        .run(HookPoint.PRE_FAILOVER, SampleHookContexts.deadPrimary(), this::recordEvent))
                .isInstanceOf(HookResult.Failed.class);
    }

    @Test
    void aMissingShellVetoesTheFailoverAtEveryHookPointBeforeThePromotion() {
        assertThat(HookPoint.values())
                .filteredOn(point -> HookSettings.of(Map.of(point, List.of("true")), "/nowhere/bash", TIMEOUT, Set.of())
                        .missingShellWarning()
                        .isPresent())
                .containsExactlyInAnyOrder(HookPoint.ON_FAILURE_DETECTION, HookPoint.PRE_FAILOVER, HookPoint.FENCING);
    }

    @Test
    void interruptingTheCallingThreadKillsTheHook() {
        Thread.currentThread().interrupt();
        HookResult result = run(HookPoint.PRE_FAILOVER, SampleHookContexts.deadPrimary(), "sleep 300");

        assertThat(Thread.interrupted()).isTrue();
        assertThat(result.outcomes().get(0).termination()).isEqualTo(new HookOutcome.Interrupted());
    }

    private HookResult run(HookPoint point, HookValues values, String... hooks) {
        return HookRunner.of(settings(point, TIMEOUT, hooks)).run(point, values, this::recordEvent);
    }

    private static HookSettings settings(HookPoint point, Duration timeout, String... hooks) {
        return HookSettings.of(Map.of(point, List.of(hooks)), "bash", timeout, Set.of());
    }

    private void recordEvent(HookEvent event) {
        events.add(event.describe());
    }

    private Path pidFile() {
        return folder.resolve("pids");
    }

    /** A killed process can remain a zombie if no parent reaps it. A zombie does not count as running. */
    private static boolean isRunning(String pid) {
        try {
            String stat = Files.readString(Path.of("/proc", pid, "stat"));
            return !stat.substring(stat.lastIndexOf(')')).startsWith(") Z");
        } catch (IOException e) {
            return false;
        }
    }
}
