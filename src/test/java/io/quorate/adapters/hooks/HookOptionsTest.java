package io.quorate.adapters.hooks;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.adapters.hooks.HookSettings.ConfiguredSecrets;
import io.quorate.config.hooks.HookDefinition;
import io.quorate.config.hooks.HookOptions;
import io.quorate.config.hooks.HookPoint;
import io.quorate.config.hooks.OnFailure;
import io.quorate.control.act.recovery.run.control.PostHooks;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.RecoveryCost.Verdict;
import io.quorate.model.RecoveryRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs real command hooks with per-hook options. */
class HookOptionsTest {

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
    void passesTheEventAsJsonOnStandardInput() throws IOException {
        HookContext context = SampleHookContexts.afterRecovery().withCost(Optional.of(Verdict.POSSIBLY_LOST));

        HookResult result = run(HookPoint.POST_FAILOVER, context, command("cat", HookOptions.DEFAULTS));

        JsonNode event = new ObjectMapper().readTree(result.outcomes().get(0).outputTail());
        assertThat(event.path("id").asText()).isEqualTo("1:abc/PostFailoverProcesses/1");
        assertThat(event.path("event").asText()).isEqualTo("PostFailoverProcesses");
        assertThat(event.path("mayVeto").asBoolean()).isFalse();
        assertThat(event.at("/failure/instance/host").asText()).isEqualTo("db1");
        assertThat(event.at("/failure/role").asText()).isEqualTo("primary");
        assertThat(event.at("/failure/replicas/1/host").asText()).isEqualTo("db3");
        assertThat(event.at("/cluster/alias").asText()).isEqualTo("shop");
        assertThat(event.at("/successor/port").asInt()).isEqualTo(3307);
        assertThat(event.path("isSuccessful").asBoolean()).isTrue();
        assertThat(event.path("cost").asText()).isEqualTo("possibly_lost");
    }

    @Test
    void aCommandPassesEvenIfItDoesNotReadItsInput() {
        String aliasLargerThanThePipeBuffer = "x".repeat(100_000);

        HookResult result = run(
                HookPoint.PRE_FAILOVER,
                SampleHookContexts.deadPrimary(aliasLargerThanThePipeBuffer),
                command("exec <&-; true", HookOptions.DEFAULTS));

        assertThat(result).isInstanceOf(HookResult.Passed.class);
    }

    @Test
    void aHookConfiguredAsAStringGetsEmptyStandardInput() {
        HookResult result = run(
                HookPoint.PRE_FAILOVER,
                SampleHookContexts.deadPrimary(),
                HookDefinition.ofPlainString("cat; echo end"));

        assertThat(result.outcomes().get(0).outputTail()).isEqualTo("end\n");
    }

    @Test
    void aRoleSwapIsPassedAsJsonToo() throws IOException {
        HookResult result = run(
                HookPoint.POST_TAKE_PRIMARY,
                new RoleSwap("swap", SampleHookContexts.SUCCESSOR, SampleHookContexts.PRIMARY),
                command("cat", HookOptions.DEFAULTS));

        JsonNode event = new ObjectMapper().readTree(result.outcomes().get(0).outputTail());
        assertThat(event.at("/promoted/host").asText()).isEqualTo("db2");
        assertThat(event.at("/demoted/port").asInt()).isEqualTo(3306);
    }

    @Test
    void theEventIdOfARoleSwapIsTheSameOnlyForTheSameRecovery() throws IOException {
        assertThat(roleSwapEventId("first"))
                .isEqualTo(roleSwapEventId("first"))
                .isNotEqualTo(roleSwapEventId("second"));
    }

    private String roleSwapEventId(String recoveryUid) throws IOException {
        HookContext sample = SampleHookContexts.deadPrimary();
        HookContext context = HookContext.of(sample.failure(), sample.cluster(), sample.node(), recoveryUid);
        RecoveryRecord.Result recoveryResult = new RecoveryRecord.Result(
                true,
                Optional.of(SampleHookContexts.SUCCESSOR),
                "",
                "",
                BinlogCoordinates.NONE,
                List.of(),
                List.of(),
                List.of());
        HookResult result = run(
                HookPoint.POST_TAKE_PRIMARY,
                PostHooks.hookValuesFor(
                        HookPoint.POST_TAKE_PRIMARY, context, SampleHookContexts.PRIMARY, recoveryResult),
                command("cat", HookOptions.DEFAULTS));
        return new ObjectMapper()
                .readTree(result.outcomes().get(0).outputTail())
                .get("id")
                .asText();
    }

    @Test
    void aHookCanOverrideTheTimeout() {
        HookOptions shortTimeout = options(Optional.of(Duration.ofMillis(300)), Optional.empty(), 1);

        HookResult result =
                run(HookPoint.PRE_FAILOVER, SampleHookContexts.deadPrimary(), command("sleep 60", shortTimeout));

        assertThat(result.outcomes().get(0).termination()).isEqualTo(new HookOutcome.TimedOut(Duration.ofMillis(300)));
        assertThat(result.vetoReason()).isPresent();
    }

    @Test
    void retriesAFailedHookUntilItSucceeds() throws IOException {
        Path attemptsFile = folder.resolve("count");
        String succeedsOnThirdAttempt = "echo x >> " + attemptsFile + "; [ $(wc -l < " + attemptsFile + ") -ge 3 ]";

        HookResult result = run(
                HookPoint.PRE_FAILOVER,
                SampleHookContexts.deadPrimary(),
                command(succeedsOnThirdAttempt, options(Optional.empty(), Optional.empty(), 5)));

        assertThat(result).isInstanceOf(HookResult.Passed.class);
        assertThat(Files.readAllLines(attemptsFile)).hasSize(3);
        assertThat(events).filteredOn(line -> line.contains("; attempt ")).hasSize(2);
        assertThat(events).anyMatch(line -> line.endsWith("; attempt 2 of 5 failed, retrying in 0.0 s"));
    }

    @Test
    void stopsAfterTheMaximumAttempts() {
        HookResult result = run(
                HookPoint.PRE_FAILOVER,
                SampleHookContexts.deadPrimary(),
                command("exit 7", options(Optional.empty(), Optional.empty(), 3)));

        assertThat(result.vetoReason().orElseThrow()).contains("hook 1 exited with status 7");
        assertThat(events).filteredOn(line -> line.contains("; attempt ")).hasSize(2);
    }

    @Test
    void aNonVetoingFailureIsRecordedAndLaterHooksRun() {
        HookResult result = run(
                HookPoint.PRE_FAILOVER,
                SampleHookContexts.deadPrimary(),
                command("exit 1", options(Optional.empty(), Optional.of(OnFailure.FAIL), 1)),
                HookDefinition.ofPlainString("echo here"));

        assertThat(result.outcomes()).hasSize(2);
        assertThat(result).isInstanceOf(HookResult.Failed.class);
        assertThat(result.vetoReason()).isEmpty();
        assertThat(events).contains("PreFailoverProcesses: failed at hook 1");
    }

    @Test
    void anIgnoredFailureCountsAsPassed() {
        HookResult result = run(
                HookPoint.PRE_FAILOVER,
                SampleHookContexts.deadPrimary(),
                command("echo no; exit 1", options(Optional.empty(), Optional.of(OnFailure.IGNORE), 1)));

        assertThat(result).isInstanceOf(HookResult.Passed.class);
        assertThat(result.vetoReason()).isEmpty();
        assertThat(events).anyMatch(line -> line.endsWith("last output: no (ignored)"));
    }

    @Test
    void aPostFailoverHookCannotVeto() {
        HookDefinition vetoingHook = command("exit 1", options(Optional.empty(), Optional.of(OnFailure.VETO), 1));

        HookResult result = run(HookPoint.POST_FAILOVER, SampleHookContexts.afterRecovery(), vetoingHook);

        assertThat(result.vetoReason()).isEmpty();
        assertThat(settings(Map.of(HookPoint.POST_FAILOVER, List.of(vetoingHook)), List.of())
                        .warnings())
                .singleElement()
                .asString()
                .contains("counts as \"fail\"");
    }

    @Test
    void theFinishedEventShowsTheEndOfTheOutputOnOneLine() {
        run(
                HookPoint.PRE_FAILOVER,
                SampleHookContexts.deadPrimary(),
                HookDefinition.ofPlainString("seq 1 5000; printf 'two\\033[1m words\\nlast'"));

        String finishedEvent = events.get(2);
        assertThat(finishedEvent).contains("; output: …").endsWith("4999 | 5000 | two [1m words | last");
        assertThat(finishedEvent.length()).isLessThan(1_200);
    }

    @Test
    void redactsSecretsFromEventsAndOutput() {
        Map<HookPoint, List<HookDefinition>> hooks = Map.of(
                HookPoint.PRE_FAILOVER,
                List.of(HookDefinition.ofPlainString("echo the key is 'hunter42'; echo hunter; exit 1")));

        HookResult result = HookRunner.of(settings(hooks, List.of("hunter42", "abc")))
                .run(HookPoint.PRE_FAILOVER, SampleHookContexts.deadPrimary(), this::recordEvent);

        assertThat(events).noneMatch(line -> line.contains("hunter42"));
        assertThat(result.outcomes().get(0).outputTail()).isEqualTo("the key is ***\nhunter\n");
    }

    @Test
    void theAsyncOptionMakesAHookAsynchronous() {
        HookOptions asynchronousOptions =
                new HookOptions(Optional.of("later"), Optional.empty(), Optional.empty(), 1, Duration.ZERO, true);

        HookResult result =
                run(HookPoint.PRE_FAILOVER, SampleHookContexts.deadPrimary(), command("exit 1", asynchronousOptions));

        assertThat(result.outcomes().get(0).termination()).isEqualTo(new HookOutcome.Detached());
        assertThat(result.vetoReason()).isEmpty();
        assertThat(events).anyMatch(line -> line.contains("asynchronously: later: exit 1"));
    }

    static HookDefinition command(String text, HookOptions options) {
        return new HookDefinition.Command(text, options, /* receivesEvent= */ true);
    }

    static HookOptions options(Optional<Duration> timeout, Optional<OnFailure> onFailure, int attempts) {
        return new HookOptions(Optional.empty(), timeout, onFailure, attempts, Duration.ofMillis(1), false);
    }

    static HookSettings settings(Map<HookPoint, List<HookDefinition>> definitions, List<String> secrets) {
        return HookSettings.ofDefinitions(
                definitions, "bash", TIMEOUT, new ConfiguredSecrets(Set.of(), secrets), file -> {
                    throw new AssertionError("no hook in this test configures a CA file");
                });
    }

    private HookResult run(HookPoint point, HookValues values, HookDefinition... definitions) {
        return HookRunner.of(settings(Map.of(point, List.of(definitions)), List.of()))
                .run(point, values, this::recordEvent);
    }

    private void recordEvent(HookEvent event) {
        synchronized (events) {
            events.add(event.describe());
        }
    }
}
