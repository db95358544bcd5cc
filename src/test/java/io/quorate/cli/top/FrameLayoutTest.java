package io.quorate.cli.top;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.MissingNode;
import com.googlecode.lanterna.input.KeyStroke;
import com.googlecode.lanterna.input.KeyType;
import io.quorate.cli.output.Style;
import io.quorate.client.JsonTree;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FrameLayoutTest {

    private final Navigation navigation = new Navigation();
    private final FrameLayout layout = new FrameLayout(new Style(false), /* isUnicode= */ true, navigation);

    private static String cluster(String id, String alias, String primary, String health) {
        String severity = Map.of("healthy", "ok", "degraded", "warning", "failing", "critical")
                .get(health);
        return """
                {"id": "%s", "alias": "%s", "name": "%s", "primary": "%3$s", "severity": "%s",
                 "members": [{"key": "%3$s", "isReachable": true}]}""".formatted(id, alias, primary, severity);
    }

    private static String cluster(String alias, String health) {
        return cluster(alias, alias, alias + "-db:3306", health);
    }

    private static Snapshot fleet(String... clusters) throws IOException {
        return Snapshot.of(
                Instant.EPOCH,
                "node1:3000",
                JsonTree.parse("""
                        {"severity": "ok", "clusters": [%s], "recoveries": [{"alias": "recovering", "endedAt": null}]}""".formatted(String.join(",", clusters))),
                JsonTree.parse("""
                        {"clusters": [{"cluster": "a-db:3306", "state": "ready"}, {"cluster": "b-db:3306", "state": "not_ready"}]}"""),
                MissingNode.getInstance());
    }

    private Frame frameAfterKeys(Snapshot snapshot, Object... keys) {
        for (Object key : keys) {
            layout.frame(snapshot, Optional.empty(), 80, 12);
            navigation.handleKey(
                    key instanceof KeyType type ? new KeyStroke(type) : new KeyStroke((Character) key, false, false));
        }
        return layout.frame(snapshot, Optional.empty(), 80, 12);
    }

    private static List<String> aliases(Frame frame) {
        return frame.body().stream().skip(1).map(line -> line.split(" ")[0]).toList();
    }

    private static String selectedAlias(Frame frame) {
        return aliases(frame).get(frame.cursor().orElseThrow() - 1);
    }

    @Test
    void listsTheWorstClusterFirst() throws IOException {
        Snapshot fleet = fleet(
                cluster("a", "healthy"),
                cluster("b", "healthy"),
                cluster("c", "degraded"),
                cluster("d", "failing"),
                cluster("recovering", "healthy"));

        assertThat(aliases(frameAfterKeys(fleet))).containsExactly("recovering", "d", "c", "b", "a");
    }

    @Test
    void keepsTheSelectionWhenOrderAliasAndPrimaryChange() throws IOException {
        assertThat(selectedAlias(frameAfterKeys(fleet(cluster("x", "healthy"), cluster("y", "healthy")), 'j')))
                .isEqualTo("y");

        Snapshot updatedFleet =
                fleet(cluster("w", "failing"), cluster("x", "failing"), cluster("y", "renamed", "new:3306", "healthy"));

        assertThat(selectedAlias(frameAfterKeys(updatedFleet))).isEqualTo("renamed");
        assertThat(frameAfterKeys(updatedFleet, KeyType.Enter).body().get(1)).startsWith("new:3306");
    }

    @Test
    void treatsCommandKeysAsTextWhileSearching() throws IOException {
        Snapshot fleet = fleet(cluster("x", "healthy"), cluster("y", "y", "QN1:3306", "healthy"));

        assertThat(aliases(frameAfterKeys(fleet, '/', 'q', 'n', '(', KeyType.Backspace, KeyType.Enter)))
                .containsExactly("y");
        assertThat(navigation.hasQuit()).isFalse();
        assertThat(aliases(frameAfterKeys(fleet, KeyType.Escape))).containsExactly("x", "y");
    }

    @Test
    void showsAFormerPrimaryInsideItsCluster() throws IOException {
        Snapshot fleet = fleet(cluster("a", "healthy"), """
                {"name": "old:3306", "members": [{"key": "old:3306"}], "leftBehind": {"primary": "a-db:3306"}}""");

        assertThat(aliases(frameAfterKeys(fleet))).containsExactly("a");
        assertThat(frameAfterKeys(fleet).body().get(1)).contains("/2");
        assertThat(frameAfterKeys(fleet, KeyType.Enter).body()).anyMatch(line -> line.startsWith("old:3306"));
    }

    @Test
    void escapesControlCharactersAndAlignsWideCharacters() throws IOException {
        List<String> body = frameAfterKeys(fleet(cluster("x\\u001b[2J\\n", "healthy"), cluster("注文", "healthy")))
                .body();

        assertThat(String.join("", body)).doesNotContain("\u001b", "\n").contains("x\\u001b[2J\\n");
        assertThat(body.get(2).indexOf("healthy")).isEqualTo(body.get(1).indexOf("healthy") - 2);
    }

    @Test
    void frameFitsTheScreenAndShowsTheCursorAfterRandomKeyPresses() throws IOException {
        List<Snapshot> fleets = List.of(
                fleet(),
                fleet(cluster("c7", "failing")),
                fleet(IntStream.range(0, 50)
                        .mapToObj(i -> cluster("c" + i, "healthy"))
                        .toArray(String[]::new)));
        List<Object> keys = List.of(
                'j',
                'k',
                'G',
                'g',
                '/',
                '7',
                'n',
                'c',
                '?',
                KeyType.Enter,
                KeyType.Escape,
                KeyType.PageDown,
                KeyType.Backspace);
        Random random = new Random(17);
        for (int i = 0; i < 1_000; i++) {
            frameAfterKeys(fleets.get(random.nextInt(3)), keys.get(random.nextInt(keys.size())));
            int height = random.nextInt(30);
            Frame frame = layout.frame(fleets.get(random.nextInt(3)), Optional.empty(), random.nextInt(100), height);

            assertThat(frame.header().size() + frame.body().size() + 1).isLessThanOrEqualTo(Math.max(6, height));
            frame.cursor()
                    .ifPresent(cursor ->
                            assertThat(cursor).isBetween(1, frame.body().size() - 1));
        }
    }
}
