package io.quorate.http;

import static io.quorate.control.observe.readmodel.SampleServers.key;
import static io.quorate.control.observe.readmodel.SampleServers.primary;
import static io.quorate.control.observe.readmodel.SampleServers.replica;
import static io.quorate.control.observe.readmodel.SampleServers.successfulProbe;
import static io.quorate.control.observe.readmodel.ViewPublisherFixtures.publishUnanalyzed;
import static io.quorate.http.SampleUsers.basic;
import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpRequest;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.HousekeepingChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.control.observe.readmodel.SampleServers;
import io.quorate.model.Acknowledgers;
import io.quorate.model.PromotionRule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The cluster {@code shop} has the servers db1 to db3. The cluster of pay1 and pay2 has no alias. */
class DeclarationsOverHttpTest {

    private static final String PATH = "/api/v2/declaration";
    private static final String FILE = """
            clusters:
              - alias: shop
                policy:
                  recoverPrimary: True
                  stallSeconds: 30
                servers:
                  db2:
                    promotionRule: prefer
                    tags: {role: reports}
              - alias: payments
                servers:
                  pay2:3306: {promotionRule: must_not}
            """;

    private final TestNode node = startNode();
    private final OpenApiValidator validator = new OpenApiValidator(
            node.send(HttpRequest.GET("/api/v2/openapi.json").addHeader(basic("admin")))
                    .json());

    private static TestNode startNode() {
        TestNode node = TestNode.audited(SampleUsers.DEFAULT.settings());
        node.log.propose(new ClusterChange.RegisterCluster(
                "db1:3306", "c-shop", "shop", new TreeSet<>(List.of(key("db1"), key("db2"), key("db3")))));
        node.log.propose(new ClusterChange.RegisterCluster(
                "pay1:3306", "c-pay", "pay1:3306", new TreeSet<>(List.of(key("pay1"), key("pay2")))));
        return node;
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private TestNode.Response post(TestNode target, String user, String query, String text) {
        String body = JsonNodeFactory.instance
                .objectNode()
                .put("file", "fleet.yaml")
                .put("text", text)
                .toString();
        TestNode.Response response = target.send(
                HttpRequest.POST(PATH + query).addHeader(basic(user)).withEntity(body));
        validator.check("POST", PATH, response.status(), response.contentType(), response.body());
        return response;
    }

    private TestNode.Response apply(String text) {
        TestNode.Response response = post(node, "admin", "", text);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return response;
    }

    private String export(String query) {
        TestNode.Response response = node.send(HttpRequest.GET(PATH + query).addHeader(basic("viewer")));
        validator.check("GET", PATH, response.status(), response.contentType(), response.body());
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return response.json().path("text").asText();
    }

    private static List<String> changedFields(TestNode.Response response) {
        return response.json().findValuesAsText("field");
    }

    private static List<Object> declaredState(TestNode target) {
        ReplicatedState state = target.log.state();
        return List.of(state.metadata(), state.clusters());
    }

    private Map<String, String> shopPolicy() {
        return node.readModel.view().clusterById("c-shop").orElseThrow().settings();
    }

    private Optional<PromotionRule> ruleOf(String host) {
        return node.readModel
                .view()
                .member(key(host))
                .orElseThrow()
                .annotations()
                .registeredRule();
    }

    private Map<String, String> tagsOf(String host) {
        return node.log.state().tagsOf(key(host));
    }

    @Test
    void oneChangeSetsAliasesPoliciesRulesAndTagsOfSeveralClusters() {
        assertThat(changedFields(apply(FILE)))
                .containsExactly(
                        "policy.recoverPrimary",
                        "policy.stallSeconds",
                        "promotionRule",
                        "tags.role",
                        "alias",
                        "promotionRule");

        assertThat(shopPolicy()).isEqualTo(Map.of("recoverPrimary", "true", "stallSeconds", "30"));
        assertThat(node.readModel.view().clusterById("c-pay").orElseThrow().alias())
                .isEqualTo("payments");
        assertThat(ruleOf("db2")).contains(PromotionRule.PREFER);
        assertThat(ruleOf("pay2")).contains(PromotionRule.MUST_NOT);
        assertThat(tagsOf("db2")).isEqualTo(Map.of("role", "reports"));
        assertThat(changedFields(apply(FILE))).isEmpty();
        assertThat(node.log.changeTypes()).containsOnlyOnce("ApplyDeclaration");
    }

    @Test
    void aDryRunReportsTheSameChangesAndStoresNothing() {
        ReplicatedState before = node.log.state();

        TestNode.Response preview = post(node, "admin", "?dryRun=true", FILE);

        assertThat(node.log.state()).isEqualTo(before);
        assertThat(preview.json()).isEqualTo(apply(FILE).json());
    }

    @Test
    void aPolicyOrServerEntryIsCompleteAndTheRestIsKept() {
        apply(FILE);
        node.log.propose(new MetadataChange.PutTag(key("db2"), Acknowledgers.TAG, "kept"));
        node.log.propose(new MetadataChange.PutTag(key("db3"), "role", "backup"));

        assertThat(changedFields(apply("clusters: [alias: shop]"))).isEmpty();
        apply("clusters: [{policy: {stallSeconds: 5}, servers: {db2: {}}}]");

        assertThat(shopPolicy()).isEqualTo(Map.of("stallSeconds", "5"));
        assertThat(ruleOf("db2")).isEmpty();
        assertThat(tagsOf("db2")).containsOnlyKeys(Acknowledgers.TAG);
        assertThat(tagsOf("db3")).containsOnlyKeys("role");
        assertThat(ruleOf("pay2")).contains(PromotionRule.MUST_NOT);
        assertThat(export("")).doesNotContain(Acknowledgers.TAG);
    }

    @ParameterizedTest
    @CsvSource({
        "stallSeconds: 5, 1",
        "durability: unmanaged, 1",
        "durability: async, 0",
        "durability: lossless-cross-dc, 0"
    })
    void warnsThatCommitsStillWaitWhenALosslessClusterBecomesUnmanaged(String policy, int warningCount) {
        apply("clusters: [{alias: shop, policy: {durability: lossless}}]");

        assertThat(apply("clusters: [{alias: shop, policy: {" + policy + "}}]")
                        .json()
                        .path("warnings"))
                .hasSize(warningCount);
    }

    @Test
    void aDeclaredRuleReplacesAnOlderTemporaryRuleAndOutlivesALaterOne() {
        node.log.propose(new MetadataChange.RegisterCandidate(key("pay2"), PromotionRule.PREFER, TestNode.NOW));
        apply(FILE);
        assertThat(ruleOf("pay2")).contains(PromotionRule.MUST_NOT);

        node.log.propose(new MetadataChange.RegisterCandidate(key("pay2"), PromotionRule.NEUTRAL, TestNode.NOW));
        assertThat(apply(FILE).json().path("warnings")).hasSize(1);
        assertThat(ruleOf("pay2")).contains(PromotionRule.NEUTRAL);

        Instant nextYear = TestNode.NOW.plus(Duration.ofDays(365));
        node.log.propose(new HousekeepingChange.RemoveExpired(nextYear, nextYear, nextYear));
        assertThat(ruleOf("pay2")).contains(PromotionRule.MUST_NOT);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            stallSeconds: 30 | stallSecond: 30            | 5
            stallSeconds: 30 | stallSeconds: soon         | 5
            stallSeconds: 30 | stallSeconds: -1           | 5
            stallSeconds: 30 | stallSeconds: 030          | 5
            stallSeconds: 30 | durability: lossles        | 5
            stallSeconds: 30 | neverPromote: (            | 5
            db2:             | db9:                       | 7
            db2:             | db:                        | 7
            db2:             | db2:99999:                 | 7
            db2:             | pay1:                      | 2
            prefer           | must                       | 8
            role: reports    | role:reports               | 9
            role: reports    | a=b: c                     | 9
            role: reports    | acknowledgers: x           | 9
            alias: payments  | alias: shop                | 10
            pay2:3306        | db3                        | 10
            must_not}        | must_not}\\n      pay2: {} | 13
            must_not}        | must_not}\\n      db3: {}  | 13
            must_not}        | must_not}\\n  - alias: new | 13
            """)
    void aMistakeIsReportedWithItsLineAndNothingIsApplied(String correct, String wrong, int line) {
        List<Object> before = declaredState(node);

        TestNode.Response response = post(node, "admin", "", FILE.replace(correct, wrong.replace("\\n", "\n")));

        assertThat(response.status()).as(response.body()).isEqualTo(400);
        assertThat(response.json().path("detail").asText()).startsWith("fleet.yaml:" + line + ": ");
        assertThat(declaredState(node)).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"yaml", "json"})
    void anExportRecreatesTheStateOnAnotherNode(String format) {
        apply(FILE);
        List<String> values = List.of(
                "",
                "no",
                "null",
                "~",
                "010",
                "1.10",
                "a: b",
                "#x",
                "*x",
                "<<",
                "- x",
                "'\"\\",
                "größe 😀",
                "a\nb",
                "a\u001bb",
                "a\u0085b\u2028c",
                "x ".repeat(300) + "x");
        for (int i = 0; i < values.size(); i++) {
            node.log.propose(new MetadataChange.PutTag(key("db3"), "t" + i, values.get(i)));
        }
        List.of("null", "<<", "1", "a:b", "x".repeat(128))
                .forEach(name -> node.log.propose(new MetadataChange.PutTag(key("db1"), name, "")));
        String file = export("?format=" + format);

        assertThat(changedFields(apply(file))).isEmpty();
        try (TestNode other = startNode()) {
            TestNode.Response response = post(other, "admin", "", file);
            assertThat(response.status()).as(response.body()).isEqualTo(200);
            assertThat(declaredState(other)).isEqualTo(declaredState(node));
        }
    }

    @Test
    void appliesAndExportsAThousandClusters() {
        StringBuilder file = new StringBuilder("clusters:\n");
        for (int i = 0; i < 1_000; i++) {
            String host = "host" + i;
            publishUnanalyzed(
                    node.readModel, SampleServers.topology(host + ":3306", successfulProbe(primary(host, ""))));
            node.log.propose(new ClusterChange.RegisterCluster(host + ":3306", "c" + i, "", new TreeSet<>()));
            file.append("  - {alias: a%d, policy: {stallSeconds: 5}, servers: {%s: {promotionRule: prefer}}}\n"
                    .formatted(i, host));
        }

        assertThat(changedFields(apply(file.toString()))).hasSize(3_000);
        assertThat(changedFields(apply(export("")))).isEmpty();
        assertThat(node.log.state().metadata().permanentRules()).hasSize(1_000);
    }

    @Test
    void exportsOneCluster() {
        apply(FILE);

        assertThat(export("?cluster=payments")).isEqualTo("""
                clusters:
                  - alias: payments
                    policy: {}
                    servers:
                      pay1:3306: {}
                      pay2:3306:
                        promotionRule: must_not
                """);
    }

    @Test
    void aFailoverChangesNeitherTheExportNorTheMeaningOfAFile() {
        apply(FILE);
        String file = export("");

        new PastRecoveries(node.log).addCompleted("db1:3306", "db2:3306");
        node.log.propose(new ClusterChange.RenameCluster("db1:3306", "db2:3306", "shop"));
        assertThat(changedFields(apply(file))).isEmpty();
        publishUnanalyzed(node.readModel, SampleServers.topology("db1:3306", successfulProbe(primary("db1", ""))));
        publishUnanalyzed(
                node.readModel,
                SampleServers.topology(
                        "db2:3306",
                        successfulProbe(primary("db2", "shop", "db3")),
                        successfulProbe(replica("db3", "db2"))));

        assertThat(export("")).isEqualTo(file);
        assertThat(changedFields(apply(file))).isEmpty();
        apply("clusters: [{policy: {stallSeconds: 5}, servers: {db1: {}}}]");
        assertThat(shopPolicy()).isEqualTo(Map.of("stallSeconds", "5"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            shop-operator | servers: {db2: {promotionRule: prefer, tags: {a: b}}}           | 200
            shop-operator | {alias: shop, policy: {}}, servers: {pay2: {}}                  | 200
            shop-operator | servers: {db2: {tags: {a: b}}}, servers: {pay2: {tags: {a: b}}} | 403
            shop-operator | {alias: shop, policy: {stallSeconds: 5}}                        | 403
            shop-admin    | {alias: shop, policy: {stallSeconds: 5}}                        | 200
            shop-admin    | {alias: store, servers: {db1: {}}}                              | 403
            viewer        | alias: shop                                                     | 403
            """)
    void eachChangeNeedsTheRoleOfTheEquivalentCommand(String user, String clusters, int status) {
        TestNode.Response response = post(node, user, "", "clusters: [" + clusters + "]");

        assertThat(response.status()).as(response.body()).isEqualTo(status);
        if (status != 200) {
            assertThat(node.log.changeTypes()).doesNotContain("ApplyDeclaration");
        }
    }

    @Test
    void theTimelineOfEachClusterShowsItsChanges() {
        apply(FILE);

        assertThat(node.send(HttpRequest.GET("/api/v2/clusters/payments/timeline")
                                .addHeader(basic("viewer")))
                        .body())
                .contains("fleet.yaml", "pay2:3306", "must_not", "admin")
                .doesNotContain("stallSeconds");
    }

    @Test
    void theExamplesInTheManualApply() throws IOException {
        for (String page : List.of("docs/operations/apply.md", "docs/reference/apply.md")) {
            String example =
                    Files.readString(Path.of(page)).split("```yaml", -1)[1].split("```", -1)[0];
            assertThat(changedFields(apply(example))).as(page).isNotEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"yes, true", "On, true", "YES, true", "no, false", "off, false", "\"No\", false"})
    void aBooleanSettingAcceptsTheWordsOfAnsibleButATagKeepsThem(String word, String expected) {
        String file = FILE.replace("True", word).replace("reports", word);

        apply(file);

        assertThat(shopPolicy()).containsEntry("recoverPrimary", expected);
        assertThat(tagsOf("db2")).containsEntry("role", word.replace("\"", ""));
        assertThat(changedFields(apply(file))).isEmpty();
    }
}
