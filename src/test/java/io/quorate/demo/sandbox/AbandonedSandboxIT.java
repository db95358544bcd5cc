package io.quorate.demo.sandbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the clean-up after a process that owns a sandbox is terminated or killed. */
@Tag(Rotation.TAG)
class AbandonedSandboxIT {

    @TempDir
    private Path workFolder;

    /** The owning process: starts a server, prints the server's process ID, and waits forever. */
    static final class Owner {

        private Owner() {}

        public static void main(String[] arguments) throws InterruptedException {
            SandboxFolders standardFolders = SandboxFolders.standard();
            Sandbox sandbox = Sandbox.open(
                    new SandboxFolders(standardFolders.archives(), standardFolders.cache(), Path.of(arguments[0])),
                    message -> {});
            System.out.println(sandbox.start(ServerDistribution.MARIADB_11_4).pid());
            Thread.currentThread().join();
        }
    }

    @Test
    void aTerminatedOwnerLeavesNoServerAndNoFiles() throws IOException, InterruptedException {
        Process owner = startOwner();
        ProcessHandle server = serverProcessOf(owner);

        owner.destroy();

        assertThat(owner.waitFor()).isEqualTo(128 + 15);
        assertThat(server.isAlive()).isFalse();
        assertThat(workFolder).isEmptyDirectory();
    }

    @Test
    void theServerDiesWithAKilledOwnerAndTheNextSandboxRemovesItsFiles() throws IOException, InterruptedException {
        Assumptions.assumeTrue(
                Files.isExecutable(Path.of("/usr/bin/setpriv")), "setpriv (util-linux) is not on this machine");
        Process owner = startOwner();
        ProcessHandle server = serverProcessOf(owner);

        owner.destroyForcibly().waitFor();

        Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> !server.isAlive());
        backdateSandboxFolders();
        Sandbox.open(new SandboxFolders(workFolder, workFolder, workFolder), message -> {})
                .close();
        assertThat(workFolder).isEmptyDirectory();
    }

    private Process startOwner() throws IOException {
        TestServers.sandbox(ServerDistribution.MARIADB_11_4);
        return new ProcessBuilder(List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Owner.class.getName(),
                        workFolder.toString()))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private static ProcessHandle serverProcessOf(Process owner) throws IOException {
        BufferedReader output = owner.inputReader(StandardCharsets.UTF_8);
        return ProcessHandle.of(Long.parseLong(output.readLine())).orElseThrow();
    }

    private void backdateSandboxFolders() throws IOException {
        try (Stream<Path> folders = Files.list(workFolder)) {
            for (Path folder : folders.toList()) {
                Files.setLastModifiedTime(folder, FileTime.from(Instant.now().minus(Duration.ofHours(1))));
            }
        }
    }
}
