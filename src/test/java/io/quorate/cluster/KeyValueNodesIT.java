package io.quorate.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.PlainHttp.Answer;
import io.quorate.sandbox.FreePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The walk through hraftd's README, with {@code quorate kv} in the place of {@code hraftd}: all on one machine. */
class KeyValueNodesIT {

    private Path folder;
    private NodeGroup group;
    private Keys keys;

    /** The first one founds, the others join it; one gives its Raft address, the others leave it open. */
    @BeforeEach
    void layOut() throws IOException {
        folder = Files.createTempDirectory("quorate-kv");
        int first = portWithOneAThousandAbove();
        int second = portWithOneAThousandAbove();
        int third = FreePort.take();
        int durable = portWithOneAThousandAbove();
        String join = ":" + first;
        group = new NodeGroup(
                folder,
                List.of(
                        node(0, first, "--haddr", ":" + first),
                        node(1, second, "-haddr", ":" + second, "-rjoin", join),
                        node(
                                2,
                                third,
                                "--haddr",
                                ":" + third,
                                "--raddr",
                                ":" + FreePort.take(),
                                "--rjoin",
                                join + ",:" + second),
                        node(3, durable, "--haddr", ":" + durable, "--rmem=false")));
        keys = new Keys(group);
    }

    @AfterEach
    void end() {
        group.close();
    }

    /** The Raft port that goes with an HTTP port must be free, too. */
    private static int portWithOneAThousandAbove() {
        for (int i = 0; i < 100; i++) {
            int port = FreePort.take();
            if (port < 64_000 && LoopbackNetwork.isFree(port + 1_000)) {
                return port;
            }
        }
        throw new IllegalStateException("no two free ports a thousand apart");
    }

    private ClusterNode node(int number, int http, String... options) throws IOException {
        Path own = Files.createDirectories(folder.resolve("node" + number));
        Path data = own.resolve("data");
        List<String> command = new ArrayList<>(NodeOptions.classes().program());
        command.add("kv");
        command.addAll(List.of(options));
        command.addAll(List.of("--rdir", data.toString()));
        return new ClusterNode(
                number,
                own,
                data,
                Optional.empty(),
                command,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), http),
                "");
    }

    @Test
    void oneNodeThenThreeWithoutTheLeaderWithItAgainAndWithoutAMember() {
        ClusterNode first = group.node(0);
        first.start();
        group.await("the first node leads", first::saysItLeads);
        keys.write(first, "user1", "batman");
        keys.write(first, "user2", "robin");
        assertThat(first.get("/hraftd/key/user1").map(Answer::body)).contains("{\"user1\":\"batman\"}");

        assertThat(first.get("/key/user2").map(Answer::body)).contains("{\"user2\":\"robin\"}");

        aGroupOfThree(first);
        ClusterNode leader = withoutTheLeader(first);
        withoutAMember(leader);
    }

    @Test
    void aNodeThatKeepsItsLogOnDiskHasItsKeysAfterItWasKilled() {
        ClusterNode durable = group.node(3);
        durable.start();
        keys.write(durable, "kept", "1");
        durable.kill();
        durable.start();
        assertThat(keys.read(durable, "kept")).isEqualTo("1");
    }

    @Test
    void aNodeBindsTheGivenAddressAndAsksForTheConfiguredPassword() throws IOException {
        Path config = Files.writeString(
                folder.resolve("auth.json"),
                "{\"AuthenticationMethod\":\"basic\",\"HTTPAuthUser\":\"ann\",\"HTTPAuthPassword\":\"p\",\"UseMutualTLS\":true}");
        int port = portWithOneAThousandAbove();
        ClusterNode node =
                node(4, port, "--haddr=127.0.0.1:" + port, "--iface=lo", "--rmem=false", "--config=" + config);
        String ann = PlainHttp.basic("ann", "p");
        node.start();
        try {
            group.await(
                    "a write with the password succeeds",
                    () -> node.ask("POST", "/hraftd/key", ann, "{\"k\":\"v\"}")
                            .filter(Answer::isOk)
                            .isPresent());
            assertThat(node.ask("GET", "/hraftd/key/k", "", "").map(Answer::status))
                    .contains(401);
            assertThat(node.said()).contains("Listening on /127.0.0.1:" + port, "warning: UseMutualTLS");
            group.await(
                    "the write is audited",
                    () -> node.ask("GET", "/api/audit", ann, "")
                            .filter(answer -> answer.body().contains("ann@127.0.0.1"))
                            .isPresent());
        } finally {
            node.kill();
        }
    }

    private List<ClusterNode> members() {
        return group.nodes().subList(0, 3);
    }

    private void aGroupOfThree(ClusterNode first) {
        group.node(1).start();
        group.node(2).start();
        awaitVoters(first, 3);
        group.awaitHealthy(members());
        for (ClusterNode node : members()) {
            assertThat(keys.read(node, "user2")).isEqualTo("robin");
        }
        keys.write(group.node(2), "user3", "joker");
        assertThat(keys.read(first, "user3")).isEqualTo("joker");
    }

    /** It is in memory only, so what comes back is a new node of the same name, which must not found a second group. */
    private ClusterNode withoutTheLeader(ClusterNode first) {
        group.await("the first node knows its peers", () -> peersOf(first).split("\",\"").length == 3);
        ClusterNode leader = group.leader();
        leader.kill();
        ClusterNode next = group.leaderAmong(group.others(leader));
        assertThat(keys.read(next, "user3")).isEqualTo("joker");
        keys.write(next, "user4", "wayne");
        leader.start();
        group.awaitHealthy(members());
        awaitVoters(next, 3);
        assertThat(keys.read(leader, "user4")).isEqualTo("wayne");
        assertThat(group.nodes().stream().filter(ClusterNode::saysItLeads)).hasSizeLessThanOrEqualTo(1);
        return group.leader();
    }

    private static String peersOf(ClusterNode node) {
        try {
            return Files.readString(node.data().resolve("peers.json"));
        } catch (IOException notYet) {
            return "";
        }
    }

    private void withoutAMember(ClusterNode leader) {
        ClusterNode removed = group.others(leader).get(0);
        String id = removed.get("/hraftd/raft/node")
                .map(answer -> answer.body().replaceFirst("(?s)^.*\"nodeID\":\"([^\"]+)\".*$", "$1"))
                .orElseThrow();
        assertThat(id).matches(".+:\\d+,.+:\\d+");
        ClusterNode asked = group.others(leader, removed).get(0);
        Optional<Answer> answer = asked.ask("DELETE", "/raft/remove", "", "{\"id\":\"" + id + "\"}");
        assertThat(answer.map(Answer::body)).contains("{\"ok\":true,\"msg\":\"OK\"}");
        awaitVoters(leader, 2);
        removed.kill();
        keys.write(asked, "user5", "alfred");
        assertThat(keys.read(leader, "user5")).isEqualTo("alfred");
        endsInOrder(leader);
    }

    /** It hands over and writes to its log until the end; only then may the log go. */
    private static void endsInOrder(ClusterNode leader) {
        Path log = Path.of(leader.said().replaceFirst("(?s)^.*Journal open \\[SQLite file ([^\\]]+)].*$", "$1"));
        assertThat(log).exists();
        leader.terminate();
        assertThat(leader.said()).doesNotContain("was deleted or moved", "could not delete");
        assertThat(log).doesNotExist();
    }

    private void awaitVoters(ClusterNode asked, int number) {
        group.await(number + " voters", () -> Statistics.voters(asked) == number);
    }
}
