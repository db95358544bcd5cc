package io.quorate.app.cluster;

import io.quorate.demo.sandbox.ServerDistribution;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/** Lets ordinary failures happen, one after the other, to exactly what docs/deployment.md sets up. Needs root and the package. */
public final class ProductionSoak {

    public enum Event {
        PRIMARY_CRASHES,
        /** Its links to the replicas fail a moment earlier, so it returns with errant transactions. */
        PRIMARY_CRASHES_WITH_UNSENT_COMMITS,
        /** It returns with errant transactions, and without a restart. */
        PRIMARY_HANGS_WITH_UNSENT_COMMITS,
        PRIMARY_REBOOTS,
        REPLICA_CRASHES,
        /** The server hangs and the node dies. */
        SITE_IS_LOST,
        PRIMARYS_SITE_IS_LOST,
        POWER_CUT,
        SHUTDOWN,
        PRIMARYS_DISK_FILLS,
        REPLICAS_DISK_FILLS,
        PRIMARY_AND_REPLICA_CRASH,
        PRIMARY_CRASHES_DURING_A_BACKUP,
        REPLICA_IS_REBUILT
    }

    private ProductionSoak() {}

    /** Each event occurs once before any event occurs again. */
    public static List<Event> draw(int count, long seed) {
        Random random = new Random(seed);
        List<Event> events = new ArrayList<>();
        while (events.size() < count) {
            List<Event> series = new ArrayList<>(List.of(Event.values()));
            Collections.shuffle(series, random);
            events.addAll(series);
        }
        return events.subList(0, count);
    }

    /**
     * Ends at the first round that fails. Returns the number of rounds that passed.
     *
     * @param folder for the logs of the nodes and the proxy
     * @param report receives one text for each round
     */
    public static int run(
            ServerDistribution distribution, Path folder, List<Event> events, long seed, Consumer<String> report)
            throws Exception {
        try (ProductionHosts hosts = new ProductionHosts(folder)) {
            hosts.useDisks(1200);
            ProductionPage page = new ProductionPage(hosts);
            page.follow(distribution);
            // The only departure from the page: the failures of a year happen within an hour.
            page.client("policy shop set failoversPerHour=" + (2 * events.size()));
            Random random = new Random(seed);
            for (int done = 0; done < events.size(); done++) {
                Event event = events.get(done);
                ProductionRound round = new ProductionRound(hosts, ProductionRound.Cluster.SHOP, random);
                try {
                    report.accept("%4d  %-36s %s".formatted(done + 1, event, round.run(event)));
                } catch (AssertionError | RuntimeException e) {
                    report.accept("FAILED round %d, %s: %s%n%s%nThe logs are in %s"
                            .formatted(done + 1, event, e, round.status(), folder));
                    return done;
                }
            }
        }
        return events.size();
    }
}
