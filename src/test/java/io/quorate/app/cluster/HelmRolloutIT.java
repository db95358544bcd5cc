package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.LongTestSlices;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades the chart under Kubernetes' own controllers. The test reports the pods' readiness in place of a kubelet. */
@Tag("long")
@Tag(LongTestSlices.NEEDS_SETUP)
class HelmRolloutIT {

    private static final String CHART = "packaging/helm/quorate";
    private static final String REQUIRED_VALUES =
            "--set=image.repository=quorate,credentialsSecret=credentials,tlsSecret=tls";
    private static final String CHANGED_VALUE = "--set=config.Debug=true";
    private static final String ON_DELETE_PATCH =
            "{\"spec\":{\"updateStrategy\":{\"type\":\"OnDelete\",\"rollingUpdate\":null}}}";
    private static final List<String> PODS = List.of("quorate-0", "quorate-1", "quorate-2");

    private final Path folder;
    private final KubernetesApi api;

    HelmRolloutIT(@TempDir Path folder) {
        this.folder = folder;
        this.api = new KubernetesApi(folder);
    }

    @Test
    void anUpgradeDoesNotEvictAReadyPodWhileAnotherPodIsNotReady() throws Exception {
        try (api) {
            api.start();
            api.startControllers();
            // First install an older form of the chart, which relies on the StatefulSet's own rolling update.
            String previousChart = folder + "/earlier";
            Commands.run("cp", "-r", CHART, previousChart);
            Commands.run("sed", "-i", "/updateStrategy:/d", previousChart + "/templates/statefulset.yaml");
            api.run("helm", "install", "quorate", previousChart, REQUIRED_VALUES);
            await(() -> podUids().size() == PODS.size());
            setPodReady("quorate-0", "False");
            setPodReady("quorate-1", "True");
            setPodReady("quorate-2", "True");
            Map<String, String> oldPodUids = podUids();

            String[] upgradeCommand = {"helm", "upgrade", "quorate", CHART, REQUIRED_VALUES, CHANGED_VALUE, "--no-hooks"
            };
            assertThatThrownBy(() -> api.run(upgradeCommand)).hasMessageContaining(ON_DELETE_PATCH);
            api.run("kubectl", "patch", "statefulset", "quorate", "--patch", ON_DELETE_PATCH);
            api.run(upgradeCommand);
            JsonNode generation = get("statefulset/quorate").at("/metadata/generation");
            await(() ->
                    get("statefulset/quorate").at("/status/observedGeneration").equals(generation));
            assertThat(podUids()).isEqualTo(oldPodUids);

            Process job = startUpgradeJob();
            try {
                for (String pod : List.of("quorate-0", "quorate-2", "quorate-1")) {
                    String oldUid = oldPodUids.remove(pod);
                    await(() -> podUids().entrySet().stream()
                            .anyMatch(entry -> entry.getKey().equals(pod)
                                    && !entry.getValue().equals(oldUid)));
                    long refusals = countRefusedEvictions();
                    await(() -> oldPodUids.isEmpty() || countRefusedEvictions() > refusals + 1);
                    assertThat(podUids()).containsAllEntriesOf(oldPodUids);
                    assertThat(job.isAlive()).isTrue();
                    setPodReady(pod, "True");
                }
                await(() -> !job.isAlive());
                assertThat(job.exitValue()).isZero();
            } finally {
                job.destroyForcibly();
            }
        }
    }

    /** Runs the Helm hook's script with its environment and the permissions of its service account. */
    private Process startUpgradeJob() throws IOException {
        Path manifests = Files.writeString(folder.resolve("hooks.yaml"), api.run("helm", "get", "hooks", "quorate"));
        JsonNode pod = new ObjectMapper()
                .readTree(api.run("kubectl", "create", "--dry-run=server", "--output=json", "--filename=" + manifests))
                .at("/spec/template/spec");
        Path serviceAccountFolder = Files.createDirectory(folder.resolve("account"));
        Files.writeString(
                serviceAccountFolder.resolve("token"),
                api.run(
                                "kubectl",
                                "create",
                                "token",
                                pod.path("serviceAccountName").asText())
                        .strip());
        Files.copy(Path.of(kubeconfigClusterField("certificate-authority")), serviceAccountFolder.resolve("ca.crt"));
        JsonNode container = pod.at("/containers/0");
        ProcessBuilder job = new ProcessBuilder(
                "sh", "-c", container.at("/command/4").asText().replace("$$", "$"));
        Map<String, String> environment = job.environment();
        environment.keySet().retainAll(List.of("PATH"));
        container
                .path("env")
                .forEach(variable -> environment.put(
                        variable.path("name").asText(), variable.path("value").asText()));
        environment.put("API", kubeconfigClusterField("server"));
        environment.put("ACCOUNT", serviceAccountFolder.toString());
        return job.redirectErrorStream(true)
                .redirectOutput(folder.resolve("job.log").toFile())
                .start();
    }

    private String kubeconfigClusterField(String field) {
        return api.run("kubectl", "config", "view", "--output=jsonpath={.clusters[0].cluster." + field + "}")
                .strip();
    }

    private long countRefusedEvictions() {
        return Commands.run("cat", folder + "/job.log")
                .lines()
                .filter(line -> line.startsWith("curl") && line.contains("429"))
                .count();
    }

    private void setPodReady(String pod, String readyStatus) {
        api.run("kubectl", "patch", "pod/" + pod, "--subresource=status", """
                --patch={"status": {"phase": "Running", "conditions": [
                  {"type": "Ready", "status": "%s", "lastTransitionTime": "2020-01-01T00:00:00Z"}]}}
                """.formatted(readyStatus));
    }

    private Map<String, String> podUids() {
        Map<String, String> uids = new TreeMap<>();
        get("pods")
                .path("items")
                .forEach(pod -> uids.put(
                        pod.at("/metadata/name").asText(),
                        pod.at("/metadata/uid").asText()));
        return uids;
    }

    private JsonNode get(String resource) {
        try {
            return api.get(resource);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void await(BooleanSupplier condition) {
        PackagedFailover.await(() -> Commands.run("sh", "-c", "tail \"$0\"/*.log", folder.toString()), condition);
    }
}
