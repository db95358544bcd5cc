package io.quorate.bench;

import io.quorate.app.cluster.ProductionSoak;
import io.quorate.app.cluster.ProductionSoak.Event;
import io.quorate.demo.sandbox.ServerDistribution;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Runs the {@link ProductionSoak}, and exits with 1 if a round fails.
 *
 * <p>Arguments: number of rounds (default: one for each event), seed (default 1), version (default {@code MYSQL_8_4}), then any events to
 * run instead of random ones.
 */
public final class ProductionSoakBench {

    private ProductionSoakBench() {}

    public static void main(String[] args) throws Exception {
        int rounds = args.length > 0 ? Integer.parseInt(args[0]) : Event.values().length;
        long seed = args.length > 1 ? Long.parseLong(args[1]) : 1;
        ServerDistribution distribution =
                args.length > 2 ? ServerDistribution.valueOf(args[2]) : ServerDistribution.MYSQL_8_4;
        List<Event> events = args.length > 3
                ? Arrays.stream(args).skip(3).map(Event::valueOf).toList()
                : ProductionSoak.draw(rounds, seed);
        Report.begin("Soak of the production set-up: " + distribution + ", seed " + seed);
        Path folder = Files.createTempDirectory(
                Files.createDirectories(Path.of("target").toAbsolutePath()), "soak");
        int passed = ProductionSoak.run(distribution, folder, events, seed, text -> Report.line("%s", text));
        Report.line("%d of %d rounds passed", passed, events.size());
        System.exit(passed == events.size() ? 0 : 1);
    }
}
