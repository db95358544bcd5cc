package io.quorate.http.web;

import static io.quorate.control.observe.readmodel.SampleServers.key;
import static io.quorate.control.observe.readmodel.ViewPublisherFixtures.publishUnanalyzed;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.JobChange;
import io.quorate.control.observe.readmodel.SampleServers;
import io.quorate.http.SampleJobs;
import io.quorate.http.SampleProxies;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobCluster;
import io.quorate.model.jobs.JobPreview;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.JobStep;
import io.quorate.model.jobs.WorkState;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests the pages and dialogs for jobs and proxies, on a node without MySQL servers. The test plays the job's runner. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag(Rotation.TAG)
class JobsPageIT {

    private static final Instant NOW = WebUiNode.NOW;

    @AutoClose
    private Browser browser;

    private WebUser user;
    private WebUiNode node;

    @BeforeAll
    void openBrowser() {
        browser = Browser.open();
        user = new WebUser(browser);
    }

    @BeforeEach
    void start() {
        node = new WebUiNode();
        publishUnanalyzed(node.readModel, SampleServers.shopTopology());
        publishUnanalyzed(node.readModel, SampleServers.paymentsTopology());
        node.apply(new ClusterChange.RegisterCluster("db1:3306", "c1", "shop", new TreeSet<>()));
        node.apply(new ClusterChange.RegisterCluster("pay1:3306", "c2", "pay1:3306", new TreeSet<>()));
        node.jobs = request -> CompletableFuture.completedFuture(preview(request));
    }

    @AfterEach
    void stop() {
        browser.navigateTo("about:blank");
        node.close();
        assertThat(browser.consoleMessages()).allMatch(line -> line.contains("Failed to load resource"));
    }

    /** The cluster shop has two steps, and the other cluster has an obstacle. */
    private static JobPreview preview(JobRequest request) {
        List<JobStep> steps = List.of(
                JobStep.of("restart", key("db2"), JobStep.Effect.NONE, Map.of(), "restart db2:3306"),
                JobStep.takeover(key("db1"), key("db2")));
        JobPreview.Entry shop = new JobPreview.Entry(
                JobCluster.planned("c1", "shop", key("db1"), steps, List.of()), List.of("db3 lags"), List.of());
        JobPreview.Entry payments = new JobPreview.Entry(
                JobCluster.planned("c2", "pay1:3306", key("pay1"), List.of(), List.of()),
                List.of(),
                List.of("pay2:3306 does not replicate"));
        return new JobPreview(
                request,
                "p1",
                List.of(),
                request.clusterIds().contains("c2") ? List.of(payments, shop) : List.of(shop),
                /* erases= */ false);
    }

    private Job storedJob() {
        return node.log.state().jobRegistry().find(1).orElseThrow();
    }

    private void runStep(int step, WorkState result, String message) {
        node.apply(new JobChange.BeginJobStep(1, "c1", step, 1, NOW));
        node.apply(new JobChange.RecordJobStep(1, "c1", step, 1, result, message, new TreeMap<>(), NOW.plusSeconds(9)));
    }

    private void control(String command, String expectedState) {
        user.click("[data-command=" + command + "]");
        user.save();
        user.sees("[data-job-state=" + expectedState + "]");
    }

    @Test
    void startsAJobOnSeveralClustersAndShowsItsProgress() {
        browser.navigateTo(node.address() + "#/jobs");
        user.click("[data-command=rolling-upgrade]");
        user.fill("clusters", "*");
        user.fill("version", "8.4");
        user.fill("reason", "<i>patch</i>");
        user.submit();
        user.sees("dialog .callout.failing", "pay2:3306 does not replicate");
        user.seesNo("dialog [type=submit]:enabled");
        user.assertAccessible("job-plan");

        user.click("dialog .dialog-foot [type=button]:not([data-close])");
        user.awaitPhase("form");
        user.click("dialog summary");
        user.fill("skipBlocked", "Leave");
        user.assertAccessible("job-form");
        user.submit();
        user.awaitPhase("review");
        user.save();
        user.sees("[data-job-state=running]");
        assertThat(storedJob().request().parameters()).isEqualTo(Map.of("version", "8.4"));
        runStep(0, WorkState.DONE, "db2:3306 runs 8.4.2");
        control("pause-job", "paused");
        user.sees(".job-cluster[data-state=skipped]", "pay2:3306 does not replicate");
        user.sees(".job-cluster[data-state=waiting]");
        control("resume-job", "running");

        runStep(1, WorkState.STOPPED, "<b>db2:3306</b> is unreachable");
        user.sees("[data-job-state=stopped]", "<b>db2:3306</b> is unreachable");
        user.sees(".job-steps [data-state=done]", "runs 8.4.2");
        user.sees(".facts", "<i>patch</i>");
        user.assertAccessible("job-stopped");
        control("cancel-job", "cancelling");
        String link = "a[href='#/cluster/" + storedJob().clusters().getFirst().clusterId() + "']";
        user.sees(".job-cluster " + link);

        user.click("a[href='#/jobs']");
        user.sees("table[aria-label=jobs]", "Rolling upgrade to 8.4", "1 of 2");
        user.sees("table[aria-label=jobs] " + link);
        user.assertAccessible("jobs");
    }

    @Test
    void schedulesATakeoverOnTheClustersPage() {
        node.readModel.proxies().put(SampleProxies.routing("shop", "lb1"));
        node.readModel.proxies().put(SampleProxies.failing("shop", "lb2"));
        LocalDateTime time =
                LocalDateTime.ofInstant(NOW, ZoneOffset.UTC).plusDays(1).truncatedTo(ChronoUnit.HOURS);
        browser.navigateTo(node.address() + "#/cluster/shop");
        user.click(".page-head [data-menu]");
        user.click("[data-command=schedule-takeover]");
        user.fill("target", "db2");
        user.fill("zone", "Asia/Tokyo");
        // The keys that a date field takes depend on the browser's locale.
        browser.runScript("const field = document.querySelector('dialog [name=at]'); field.value = '" + time
                + "'; field.dispatchEvent(new Event('input'))");
        user.submit();
        user.awaitPhase("review");
        user.save();
        user.sees("[data-job-state=scheduled]");
        assertThat(storedJob().request().schedule().orElseThrow().at())
                .isEqualTo(time.toInstant(ZoneOffset.ofHours(9)));
        assertThat(storedJob().request().parameter("target")).contains("db2:3306");

        user.click(".job-cluster a");
        user.sees(".open-jobs", "scheduled", "Asia/Tokyo");
        user.sees("table[aria-label=proxies]", "lb1", "failing", "unknown");
        browser.runScript("document.querySelector('table[aria-label=proxies]').scrollIntoView({block: 'end'})");
        user.assertAccessible("cluster-with-job-and-proxies");
    }

    @Test
    void evacuatesAHostAndMovesThePrimariesBack() {
        browser.navigateTo(node.address() + "#/jobs");
        user.click("[data-command=evacuate]");
        user.fill("scope", "Host");
        user.fill("place", "db1");
        user.submit();
        user.awaitPhase("review");
        user.save();
        user.sees("[data-job-state=running]");
        assertThat(storedJob().request().parameters()).isEqualTo(Map.of("host", "db1"));
        runStep(0, WorkState.DONE, "");
        runStep(1, WorkState.DONE, "");

        user.click("[data-command=evacuate-back]");
        user.submit();
        user.awaitPhase("review");
        user.save();

        user.sees("h1", "Job 2");
        assertThat(node.log
                        .state()
                        .jobRegistry()
                        .find(2)
                        .orElseThrow()
                        .request()
                        .parameters())
                .isEqualTo(Map.of("back", "1"));
    }

    @Test
    void showsNoControlsToAReadOnlyUser() {
        node.apply(new JobChange.CreateJob(SampleJobs.takeover("c1", "shop", key("db1"))));
        node.makeReadOnly();
        browser.navigateTo(node.address() + "#/jobs");
        user.sees("table[aria-label=jobs]");
        user.seesNo("[data-command]");
        user.click("a[href='#/job/1']");
        user.sees("[data-job-state=running]");
        user.seesNo("[data-command]");
    }
}
