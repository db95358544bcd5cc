package io.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.demo.sandbox.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** OpenSSH's server on 127.0.0.1. Its keys, its configuration and those of its client are all in one folder. */
final class LoopbackSsh implements AutoCloseable {

    private static final Path SSHD = Path.of("/usr/sbin/sshd");

    private final Path folder;
    private final Process server;

    /** Aborts the test if the server cannot run here. Programs in {@code folder/bin} come first on the remote path. */
    LoopbackSsh(Path folder) throws IOException {
        assumeTrue(Files.isExecutable(SSHD), "openssh-server is not installed");
        this.folder = folder;
        Files.createDirectories(folder.resolve("bin"));
        writeConfiguration(FreePort.allocate());
        List<String> command = new ArrayList<>(privilegeSeparationWrapper());
        command.addAll(List.of(SSHD.toString(), "-D", "-e", "-f", folder + "/sshd_config"));
        Path log = folder.resolve("sshd.log");
        server = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(Files.readString(log)).contains("Server listening"));
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** As root, sshd needs {@code /run/sshd}, which only its service creates. A private {@code /run} provides it. */
    private static List<String> privilegeSeparationWrapper() throws IOException {
        if (!System.getProperty("user.name").equals("root") || Files.isDirectory(Path.of("/run/sshd"))) {
            return List.of();
        }
        assumeTrue(
                new ProcessBuilder("unshare", "--mount", "true")
                                .start()
                                .onExit()
                                .join()
                                .exitValue()
                        == 0,
                "sshd needs the directory /run/sshd; create it");
        return List.of(
                "unshare", "--mount", "sh", "-ec", "mount -t tmpfs tmpfs /run; mkdir /run/sshd; exec \"$@\"", "sh");
    }

    private void writeConfiguration(int port) throws IOException {
        generateKey("host_key");
        generateKey("client_key");
        Files.writeString(
                folder.resolve("known_hosts"),
                "[127.0.0.1]:" + port + " " + Files.readString(folder.resolve("host_key.pub")));
        // StrictModes would reject keys below a temporary directory that everyone can write to.
        Files.writeString(folder.resolve("sshd_config"), """
                ListenAddress 127.0.0.1:%2$d
                HostKey %1$s/host_key
                AuthorizedKeysFile %1$s/authorized_keys
                AuthenticationMethods publickey
                StrictModes no
                PidFile none
                PermitUserRC no
                DisableForwarding yes
                SetEnv HOME=%1$s PATH=%1$s/bin:/usr/sbin:/usr/bin:/sbin:/bin
                """.formatted(folder, port));
        Files.writeString(folder.resolve("ssh_config"), """
                HostName 127.0.0.1
                Port %2$d
                IdentityFile %1$s/client_key
                IdentitiesOnly yes
                IdentityAgent none
                UserKnownHostsFile %1$s/known_hosts
                GlobalKnownHostsFile none
                StrictHostKeyChecking yes
                KexAlgorithms curve25519-sha256
                """.formatted(folder, port));
    }

    private void generateKey(String name) throws IOException {
        Process process = new ProcessBuilder("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", folder + "/" + name)
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.onExit().join().exitValue()).as(output).isZero();
    }

    /** Admits the client's key with these options of {@code authorized_keys}, from the next connection on. */
    void authorize(String options) throws IOException {
        Files.writeString(
                folder.resolve("authorized_keys"), options + " " + Files.readString(folder.resolve("client_key.pub")));
    }

    /** The client's command line, up to the host name. Every host name leads to this server. */
    String client() {
        return "ssh -F " + folder + "/ssh_config -o BatchMode=yes --";
    }

    /** Installs a shell script that remote commands find before the system's program of that name. */
    void installProgram(String name, String script) throws IOException {
        Path file = Files.writeString(folder.resolve("bin").resolve(name), "#!/bin/sh\n" + script + "\n");
        assertThat(file.toFile().setExecutable(true, /* ownerOnly= */ false)).isTrue();
    }

    /** Also ends the sessions, which outlive the listening process. */
    @Override
    public void close() {
        server.descendants().forEach(ProcessHandle::destroyForcibly);
        server.destroyForcibly().onExit().join();
    }
}
