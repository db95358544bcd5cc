package io.quorate.control.diagnose.analysis;

import java.util.List;
import java.util.SplittableRandom;

/** Generates random topologies of one to eight servers in text form. The output depends only on the seed. */
final class RandomTopologyGenerator {

    private static final List<String> OBSERVATIONS = List.of(
            "",
            "",
            "",
            "",
            "refused attempts=1",
            "timeout failing=10s",
            "timeout partial",
            "too-many-connections",
            "refuses-clients",
            "access-denied",
            "refused failing=300ms",
            "seen=9s probing=3s",
            "never-probed",
            "never-probed timeout");
    private static final List<String> THREAD_STATES = List.of(
            "",
            "",
            "",
            "",
            "stopped",
            "io-stopped",
            "io-error",
            "io-error=2013",
            "io-connecting",
            "sql-error",
            "io-error=1236",
            "sql-stopped io-error",
            "io-error=2005");
    private static final List<String> ANNOTATIONS =
            List.of("", "", "", "", "downtime", "downtime-over", "maintenance", "rule=must-not");
    private static final List<String> CONFIGURATIONS = List.of(
            "",
            "",
            "",
            "no-binlog",
            "format=MIXED",
            "format=STATEMENT",
            "no-gtid",
            "mariadb",
            "version=5.7.22",
            "pseudo-gtid",
            "maxscale",
            "errant=1-2");
    private static final List<String> OTHER_ATTRIBUTES = List.of(
            "",
            "",
            "",
            "lag=60s",
            "lag=60s delay=60s",
            "lag=unknown",
            "read-only",
            "writable",
            "semi-sync-active wait=2 clients=1",
            "semi-sync-active wait=1 clients=2",
            "semi-sync-source wait=1",
            "semi-sync-active wait=1 clients=0 semi-sync-timeout=1h",
            "tag=role-before-restart=semi-sync:3600000ms/1/wait_no_replica/AFTER_SYNC;events:off",
            "group=g",
            "group=g group-role=PRIMARY",
            "group=g group-state=OFFLINE");

    private final SplittableRandom random;

    RandomTopologyGenerator(long seed) {
        this.random = new SplittableRandom(seed);
    }

    String generate() {
        StringBuilder topologyText = new StringBuilder();
        int serverCount = 1 + random.nextInt(8);
        int depth = 0;
        for (int i = 1; i <= serverCount; i++) {
            depth = i == 1 ? 0 : 1 + random.nextInt(Math.min(3, depth + 1));
            topologyText.append("  ".repeat(Math.max(0, depth - 1))).append(depth > 0 ? "+ " : "");
            topologyText
                    .append("db")
                    .append(i)
                    .append(' ')
                    .append(serverAttributes(i, serverCount))
                    .append('\n');
        }
        return topologyText.toString();
    }

    private String serverAttributes(int serverNumber, int serverCount) {
        String sourceAttribute = "";
        if (serverNumber == 1 && serverCount > 1 && random.nextInt(4) == 0) {
            sourceAttribute = "co-primary=db" + (2 + random.nextInt(serverCount - 1));
        } else if (serverNumber > 1 && random.nextInt(10) == 0) {
            sourceAttribute = random.nextBoolean() ? "detached" : "reset";
        }
        return String.join(
                " ",
                sourceAttribute,
                pick(OBSERVATIONS),
                pick(THREAD_STATES),
                pick(ANNOTATIONS),
                pick(CONFIGURATIONS),
                pick(OTHER_ATTRIBUTES));
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
