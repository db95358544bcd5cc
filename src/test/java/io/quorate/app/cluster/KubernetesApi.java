package io.quorate.app.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.demo.sandbox.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Runs etcd and kube-apiserver on the loopback interface, without kubelets. kubectl and helm get a private kubeconfig,
 * so they never contact the user's own Kubernetes clusters.
 */
final class KubernetesApi implements AutoCloseable {

    private final Path folder;
    private final List<Process> processes = new ArrayList<>();

    KubernetesApi(Path folder) {
        this.folder = folder;
    }

    void start() throws IOException, InterruptedException {
        List.of("etcd", "kube-apiserver", "kubectl", "helm").forEach(Distribution::assumeInstalled);
        Certificates certificates = new Certificates(folder);
        certificates.createAuthority("kubernetes");
        Certificates.IssuedCertificate tls = certificates.issue("kubernetes", "api", "IP:127.0.0.1");
        String token = UUID.randomUUID().toString();
        Files.writeString(folder.resolve("tokens"), token + ",test,test,system:masters\n");
        int port = FreePort.allocate();
        Files.writeString(folder.resolve("kubeconfig"), """
                apiVersion: v1
                kind: Config
                clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", certificate-authority: "%s"}}]
                users: [{name: test, user: {token: "%s"}}]
                contexts: [{name: test, context: {cluster: test, user: test, namespace: databases}}]
                current-context: test
                """.formatted(port, tls.authority(), token));
        String etcdClientUrl = "http://127.0.0.1:" + FreePort.allocate();
        String etcdPeerUrl = "http://127.0.0.1:" + FreePort.allocate();
        spawn(
                "etcd",
                "--listen-client-urls=" + etcdClientUrl,
                "--advertise-client-urls=" + etcdClientUrl,
                "--listen-peer-urls=" + etcdPeerUrl,
                "--initial-advertise-peer-urls=" + etcdPeerUrl,
                "--initial-cluster=default=" + etcdPeerUrl);
        spawn(
                "kube-apiserver",
                "--etcd-servers=" + etcdClientUrl,
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--endpoint-reconciler-type=none",
                "--secure-port=" + port,
                "--tls-cert-file=" + tls.certificate(),
                "--tls-private-key-file=" + tls.key(),
                "--token-auth-file=tokens",
                "--authorization-mode=RBAC",
                "--service-account-issuer=https://127.0.0.1",
                "--service-account-key-file=" + tls.certificate(),
                "--service-account-signing-key-file=" + tls.key());
        PackagedFailover.await(
                () -> Commands.run("tail", folder + "/etcd.log", folder + "/kube-apiserver.log"),
                () -> Commands.runUnchecked(withIsolatedEnvironment("kubectl", "get", "--raw=/readyz"))
                                .status()
                        == 0);
        run("kubectl", "create", "namespace", "databases");
        run("kubectl", "label", "namespace", "databases", "pod-security.kubernetes.io/warn=restricted");
    }

    /** Starts the controllers that create a StatefulSet's pods and maintain its disruption budget. */
    void startControllers() throws IOException {
        Distribution.assumeInstalled("kube-controller-manager");
        spawn(
                "kube-controller-manager",
                "--kubeconfig=kubeconfig",
                "--leader-elect=false",
                "--secure-port=0",
                "--controllers=statefulset,disruption,serviceaccount");
    }

    /** Runs kubectl or helm, which must succeed. */
    String run(String... command) {
        return Commands.run(withIsolatedEnvironment(command).toArray(String[]::new));
    }

    JsonNode get(String resource) throws IOException {
        return new ObjectMapper().readTree(run("kubectl", "get", resource, "--output=json"));
    }

    private List<String> withIsolatedEnvironment(String... command) {
        return Stream.concat(
                        Stream.of(
                                "env",
                                "-i",
                                "PATH=" + System.getenv("PATH"),
                                "HOME=" + folder,
                                "KUBECONFIG=" + folder + "/kubeconfig"),
                        Stream.of(command))
                .toList();
    }

    private void spawn(String... command) throws IOException {
        processes.add(new ProcessBuilder(withIsolatedEnvironment(command))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(command[0] + ".log").toFile())
                .start());
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }
}
