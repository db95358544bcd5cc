package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.LongTestSlices;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Validates the chart against a real API server, and runs its pod specification as plain processes. */
@Tag("long")
@Tag(LongTestSlices.NEEDS_SETUP)
class HelmChartIT {

    private static final String CHART = "packaging/helm/quorate";
    private static final String REQUIRED_VALUES =
            "--set=image.repository=quorate,credentialsSecret=credentials,tlsSecret=tls";
    private static final String DOMAIN = ".quorate-peers.databases.svc.cluster.local";
    private static final String USER = "10001:10001";

    @TempDir
    private static Path folder;

    private static KubernetesApi api;

    @BeforeAll
    static void install() throws IOException, InterruptedException {
        api = new KubernetesApi(folder);
        api.start();
        api.run("helm", "install", "quorate", CHART, REQUIRED_VALUES);
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    @Test
    void passesStrictValidationAndTheRestrictedPodSecurityStandard() throws IOException {
        api.run("helm", "lint", "--strict", CHART, REQUIRED_VALUES);
        String manifests = renderChart("replicas=3");
        validate(manifests);
        validate(renderChart("replicas=5,storage.className=fast,onePodPerHost=false,networkPolicy=false,"
                + "zoneSpread=ScheduleAnyway,podAnnotations.a=b,nodeSelector.a=b,extraEnv[0].name=A,extraEnv[0].value=b,"
                + "extraVolumes[0].name=hooks,extraVolumes[0].configMap.name=hooks,"
                + "extraVolumeMounts[0].name=hooks,extraVolumeMounts[0].mountPath=/hooks"));

        assertThatThrownBy(() -> validate(manifests.replace("minReadySeconds", "minReady")))
                .hasMessageContaining("spec.minReady");
        assertThatThrownBy(() -> validate(manifests.replace("runAsNonRoot: true", "")))
                .hasMessageContaining("runAsNonRoot");
    }

    @Test
    void rejectsBadValues() {
        for (String value :
                List.of("replicas=2", "replica=3", "credentialsSecret=", "image.repository=", "zoneSpread=no")) {
            assertThatThrownBy(() -> renderChart(value)).as(value).isInstanceOf(IllegalStateException.class);
        }
    }

    @Test
    void usesTlsOnBothPortsUnlessEachIsStatedOff() throws IOException {
        JsonNode config = new ObjectMapper()
                .readTree(api.get("configmap/quorate")
                        .at("/data/quorate.conf.json")
                        .asText());
        assertThat(config.path("UseSSL").asBoolean()).isTrue();
        assertThat(config.path("RaftTLSEnabled").asBoolean()).isTrue();
        assertThat(config.path("Durability").asText()).isEqualTo("lossless");
        assertThat(config.path("RecoverIntermediateMasterClusterFilters").toString())
                .isEqualTo("[\"*\"]");
        assertThat(renderChart("replicas=3")).doesNotContain("http://");

        for (String values : List.of("", ",config.UseSSL=false", ",config.RaftTLSEnabled=false")) {
            assertThatThrownBy(() -> renderChart("tlsSecret=" + values)).hasMessageContaining("Set tlsSecret");
        }
        assertThat(renderChart("tlsSecret=,config.UseSSL=false,config.RaftTLSEnabled=false"))
                .contains("\"UseSSL\": false", "\"RaftTLSEnabled\": false", "http://$(POD_NAME)");
    }

    @Test
    void allSelectorsMatchThePodsOfTheStatefulSet() throws IOException {
        JsonNode statefulSet = api.get("statefulset/quorate").path("spec");
        JsonNode disruptionBudget = api.get("poddisruptionbudget/quorate").path("spec");
        JsonNode peerService =
                api.get("service/" + statefulSet.path("serviceName").asText()).path("spec");
        assertThat(List.of(
                        disruptionBudget.at("/selector/matchLabels"),
                        peerService.path("selector"),
                        api.get("service/quorate").at("/spec/selector"),
                        statefulSet.at("/template/spec/topologySpreadConstraints/0/labelSelector/matchLabels")))
                .containsOnly(statefulSet.at("/selector/matchLabels"));
        assertThat(disruptionBudget.path("maxUnavailable").asInt()).isOne();
        assertThat(peerService.path("publishNotReadyAddresses").asBoolean()).isTrue();
        assertThat(statefulSet.path("podManagementPolicy").asText()).isEqualTo("Parallel");
    }

    @Test
    void podsAreReadyOnlyWithAQuorum() throws IOException, InterruptedException {
        NamespaceNetwork.unavailabilityReason().ifPresent(Assumptions::abort);
        JsonNode container = api.get("statefulset/quorate").at("/spec/template/spec/containers/0");
        Certificates.IssuedCertificate tls = new Certificates(folder).issue("kubernetes", "pods", "DNS:*" + DOMAIN);
        List<Process> pods = new ArrayList<>();
        List<List<String>> probes = new ArrayList<>();
        Supplier<String> log = () -> Commands.run("tail", "-n", "40", folder + "/pods.log");
        try (Network network = NamespaceNetwork.open(3);
                PrivateRoot firstRoot = new PrivateRoot();
                PrivateRoot secondRoot = new PrivateRoot();
                PrivateRoot thirdRoot = new PrivateRoot()) {
            for (PrivateRoot root : List.of(firstRoot, secondRoot, thirdRoot)) {
                provisionPod(root, network, tls);
                List<String> prefix =
                        new ArrayList<>(network.nodeHosts().get(pods.size()).commandPrefix());
                prefix.addAll(root.command(USER, environment(container, "quorate-" + pods.size())));
                probes.add(append(prefix, container.at("/readinessProbe/exec/command")));
                prefix.add("quorate");
                pods.add(new ProcessBuilder(append(prefix, container.path("args")))
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(
                                folder.resolve("pods.log").toFile()))
                        .start());
            }
            for (List<String> probe : probes) {
                PackagedFailover.await(log, () -> Commands.runUnchecked(probe).status() == 0);
            }
            pods.get(1).destroyForcibly();
            pods.get(2).destroyForcibly();
            PackagedFailover.await(
                    log, () -> Commands.runUnchecked(probes.get(0)).status() == 1);
            assertThat(pods.get(0).isAlive()).isTrue();
        } finally {
            pods.forEach(Process::destroyForcibly);
        }
    }

    /** Creates the files and host names that the image, the volumes and Kubernetes DNS provide in a real pod. */
    private static void provisionPod(PrivateRoot root, Network network, Certificates.IssuedCertificate tls)
            throws IOException {
        root.unpackTarball("/opt/quorate");
        root.run(
                "root",
                "for d in /etc/quorate /etc/quorate-tls /var/lib/quorate; do mount -t tmpfs -o X-mount.mkdir tmpfs $d; done");
        Files.writeString(
                root.file("/etc/quorate/quorate.conf.json"),
                api.get("configmap/quorate").at("/data/quorate.conf.json").asText());
        Files.copy(tls.certificate(), root.file("/etc/quorate-tls/tls.crt"));
        Files.copy(tls.key(), root.file("/etc/quorate-tls/tls.key"));
        Files.copy(tls.authority(), root.file("/etc/quorate-tls/ca.crt"));
        root.run("root", "chown -R " + USER + " /etc/quorate-tls");
        for (int i = 0; i < network.nodeHosts().size(); i++) {
            root.run(
                    "root",
                    "echo " + network.nodeHosts().get(i).peerAddress() + " quorate-" + i + DOMAIN + " >>/etc/hosts");
        }
    }

    private static String[] environment(JsonNode container, String pod) {
        List<String> variables =
                new ArrayList<>(List.of("PATH=/opt/quorate/bin:/usr/bin:/bin", Distribution.JAVA_OPTIONS));
        for (JsonNode variable : container.path("env")) {
            String referencedValue = variable.path("valueFrom").has("fieldRef") ? pod : "a \"secret\"";
            variables.add(variable.path("name").asText() + "="
                    + variable.path("value").asText(referencedValue).replace("$(POD_NAME)", pod));
        }
        return variables.toArray(String[]::new);
    }

    private static List<String> append(List<String> prefix, JsonNode arguments) {
        return Stream.concat(prefix.stream(), arguments.valueStream().map(JsonNode::asText))
                .toList();
    }

    /** Renders the chart with the longest release name that Helm accepts. */
    private static String renderChart(String values) {
        return api.run("helm", "template", "x".repeat(53), CHART, REQUIRED_VALUES, "--set=" + values);
    }

    private static void validate(String manifests) throws IOException {
        Path file = Files.writeString(folder.resolve("manifests.yaml"), manifests);
        api.run(
                "kubectl",
                "create",
                "--dry-run=server",
                "--validate=strict",
                "--warnings-as-errors",
                "--filename=" + file);
    }
}
