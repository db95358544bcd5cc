package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.headers.RawHeader;
import io.quorate.http.v1.SqlLike;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Bad input is refused before it reaches the Raft log, and valid input is stored unchanged. */
class RequestGuardsTest {

    private final TestNode node = new TestNode();

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void likePatternWithManyWildcardsDoesNotHang() {
        assertThat(node.get("/api/problems/" + "%25".repeat(300) + "x").json()).isEmpty();
    }

    @Test
    void sqlLikeMatchesTheSameTextsAsTheEquivalentRegularExpression() {
        Random random = new Random(5);
        for (int i = 0; i < 5_000; i++) {
            String likePattern = randomString(random, "aB%_");
            String text = randomString(random, "Ab%");
            assertThat(SqlLike.matcher(likePattern).test(text))
                    .as("%s LIKE %s", text, likePattern)
                    .isEqualTo(
                            text.matches("(?i)" + likePattern.replace("%", ".*").replace('_', '.')));
        }
    }

    private static String randomString(Random random, String letters) {
        return random.ints(random.nextInt(7), 0, letters.length())
                .mapToObj(i -> letters.substring(i, i + 1))
                .collect(Collectors.joining());
    }

    @Test
    void refusesAnAliasThatIsTooLongForTheKeyValueStore() {
        for (String alias : List.of("a".repeat(600), "a".repeat(491), "€".repeat(200))) {
            assertThat(node.get("/api/set-cluster-alias/shop?alias=" + URLEncoder.encode(alias, StandardCharsets.UTF_8))
                            .status())
                    .isEqualTo(500);
            assertThat(put("clusters/shop/alias", "{\"alias\":\"" + alias + "\"}"))
                    .isEqualTo(400);
        }
        assertThat(node.log.proposedChanges()).isEmpty();

        assertThat(put("clusters/shop/alias", "{\"alias\":\"" + "a".repeat(490) + "\"}"))
                .isEqualTo(200);
        node.get("/api/submit-masters-to-kv-stores");
        assertThat(node.log.state().keyValues().get("mysql/master/" + "a".repeat(490) + "/hostname"))
                .contains("db1");
    }

    private int put(String path, String body) {
        return node.send(HttpRequest.PUT("/api/v2/" + path).withEntity(body)).status();
    }

    @Test
    void dryRunRequestChangesNothingHoweverTheParameterIsSpelled() {
        for (String query : List.of(
                "dryRun=true",
                "dryRun=1",
                "dryRun=True",
                "dryrun=true",
                "dry-run=true",
                "dryRun",
                "dryRun=false&dryRun=true")) {
            assertThat(node.send(HttpRequest.DELETE("/hraftd/key/k?" + query)).status())
                    .isEqualTo(400);
            assertThat(node.send(HttpRequest.POST("/hraftd/key?" + query).withEntity("{\"k\":\"v\"}"))
                            .status())
                    .isEqualTo(400);
            assertThat(node.send(HttpRequest.DELETE("/hraftd/raft/remove?" + query)
                                    .withEntity("{\"id\":\"n2\"}"))
                            .status())
                    .isEqualTo(400);
            node.get("/api/tag/db1/3306/a/b?" + query);
            put("clusters/shop/alias?" + query, "{\"alias\":\"other\"}");
            node.get("/api/graceful-master-takeover/shop?" + query);
        }
        assertThat(node.log.proposedChanges()).isEmpty();
        assertThat(node.recovery.takeoverDryRunFlags).containsOnly(true);
        assertThat(node.send(HttpRequest.DELETE("/hraftd/key/k?dryRun=false")).status())
                .isEqualTo(200);
    }

    @Test
    void refusesAnUnknownOrUsedTokenWithoutWritingToTheRaftLog() {
        String token = node.get("/api/generate-access-token/ann").details().asText();
        assertThat(node.get("/web/access-token?publicToken=" + token).status()).isEqualTo(302);
        int proposalCountBefore = node.log.proposedChanges().size();
        for (String invalidToken : List.of("a".repeat(15_000), "a".repeat(token.length()), "", token)) {
            assertThat(node.get("/web/access-token?publicToken=" + invalidToken)
                            .json()
                            .path("Code")
                            .asText())
                    .isEqualTo("ERROR");
        }
        assertThat(node.log.proposedChanges().size()).isEqualTo(proposalCountBefore);
    }

    @Test
    void storesATagValueUnchanged() {
        node.get("/api/tag/db1/3306?tag=note=do%20not%20touch!");
        assertThat(node.get("/api/tag-value/db1/3306/note").json().asText()).isEqualTo("do not touch!");
        assertThat(node.get("/api/tagged?tag=note=do%20not%20touch!,!other").json())
                .hasSize(1);
    }

    @Test
    void aTagCannotAddLinesToTheTopologyText() {
        node.get("/api/tag/db1/3306?tag=note=a%0Ab%1B");
        assertThat(node.get("/api/topology-tags/shop").details().asText()).contains("note=a\\nb\\u001b");
    }

    @Test
    void nullInAMapOrListIsABadRequest() {
        assertThat(put("clusters/shop/policy", "{\"settings\":{\"neverPromote\":null}}"))
                .isEqualTo(400);
        assertThat(put("pools/readers", "{\"instances\":[null]}")).isEqualTo(400);
    }

    @Test
    void credentialsAreNotEchoed() {
        for (String name :
                List.of("Authorization", "Proxy-Authorization", "Cookie", "X-Forwarded-Access-Token", "X-Api-Key")) {
            assertThat(node.send(HttpRequest.GET("/api/headers").addHeader(RawHeader.create(name, "hunter2")))
                            .body())
                    .contains(name)
                    .doesNotContain("hunter2");
        }
    }
}
