package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.RecoveryRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;

/** Tests the arguments that failover hooks receive, and how a hook vetoes a failover. */
class VetoIT {

    @TempDir
    private Path folder;

    private static FailoverFixture start(ServerDistribution distribution, Map<String, ?> settings) {
        return FailoverFixture.start(distribution, builder -> builder.replicas(2), settings);
    }

    @OneVersion
    void aFailingPreFailoverHookVetoesTheFailover(ServerDistribution distribution) throws IOException {
        Path hookOutput = folder.resolve("hook-output");
        try (FailoverFixture fixture = start(
                distribution,
                Map.of(
                        "PreFailoverProcesses",
                                List.of("echo the office is closed; exit 7", "touch " + folder.resolve("next")),
                        "PostUnsuccessfulFailoverProcesses",
                                List.of("echo {failureType} {failedPort} > " + hookOutput)))) {
            fixture.primary().kill();

            RecoveryRecord recovery = fixture.awaitRecovery();
            assertThat(recovery.successor()).isEmpty();
            assertThat(recovery.result().orElseThrow().errors())
                    .anySatisfy(reason -> assertThat(reason).contains("7").contains("the office is closed"));
            fixture.assertReplicasUntouched();
            assertThat(folder.resolve("next")).doesNotExist();
            FailoverFixture.awaitThat("PostUnsuccessfulFailoverProcesses has run")
                    .until(() -> Files.exists(hookOutput));
            FailoverFixture.awaitThat("the hook has written the failure type and the failed port")
                    .until(() -> Files.readString(hookOutput)
                            .equals("DeadMaster " + fixture.primary().port() + "\n"));
        }
    }

    @OneVersion
    void aPreFailoverHookThatTimesOutVetoesTheFailover(ServerDistribution distribution) {
        try (FailoverFixture fixture =
                start(distribution, Map.of("PreFailoverProcesses", List.of("sleep 600"), "HookTimeoutSeconds", 1))) {
            fixture.primary().kill();

            RecoveryRecord recovery = fixture.awaitRecovery();
            assertThat(recovery.successor()).isEmpty();
            assertThat(recovery.result().orElseThrow().errors())
                    .anySatisfy(
                            reason -> assertThat(reason).contains("vetoed by PreFailoverProcesses", "timeout of 1 s"));
            fixture.assertReplicasUntouched();
        }
    }

    @OneVersion
    void hooksRunInOrderAndReceiveTheFailedServerAndItsSuccessor(ServerDistribution distribution) throws IOException {
        Path hookOutput = folder.resolve("hook-output");
        try (FailoverFixture fixture = start(
                distribution,
                Map.of(
                        "OnFailureDetectionProcesses", List.of("echo detected {failureType} >> " + hookOutput),
                        "PostMasterFailoverProcesses",
                                List.of("echo promoted $ORC_SUCCESSOR_PORT {isSuccessful} >> " + hookOutput),
                        "PostFailoverProcesses", List.of("echo done {failedPort} >> " + hookOutput)))) {
            fixture.primary().kill();

            RecoveryRecord recovery = fixture.awaitRecovery();
            int successorPort = recovery.successor().orElseThrow().port();
            FailoverFixture.awaitThat("all hooks have run")
                    .untilAsserted(() -> assertThat(Files.readAllLines(hookOutput))
                            .containsExactly(
                                    "detected DeadMaster",
                                    "promoted " + successorPort + " true",
                                    "done " + fixture.primary().port()));
        }
    }
}
