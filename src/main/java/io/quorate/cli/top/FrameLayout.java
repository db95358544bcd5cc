package io.quorate.cli.top;

import io.quorate.cli.output.Style;
import io.quorate.cli.output.Style.Tone;
import io.quorate.cli.output.TerminalText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lays out the current view so that it fits the terminal. */
final class FrameLayout {

    private static final List<String> HELP = """
            Keys
              Up, Down, k, j     select or scroll
              PgUp, PgDn, g, G   page up, page down, go to the top, go to the end
              Left, Right        scroll long lines, which end in >
              Enter              open the cluster: findings, topology, readiness, recovery
              /                  search this view
              Esc                clear the search, or go back
              c, n               clusters, nodes
              q, Ctrl-C          quit

            Columns
              FAILOVER           whether the cluster could fail over now
              UP                 reachable servers / all servers
              LAG                highest replication lag, minus any configured delay
              LOG LAG            log entries that the node has not received
            """.lines().toList();

    private final Style style;
    private final FleetText fleetText;
    private final ClusterText clusterText;
    private final Navigation navigation;

    FrameLayout(Style style, boolean isUnicode, Navigation navigation) {
        this.style = style;
        this.fleetText = new FleetText(style);
        this.clusterText = new ClusterText(style, isUnicode);
        this.navigation = navigation;
    }

    /** @param staleness the warning to show if the snapshot is out of date */
    Frame frame(Snapshot snapshot, Optional<String> staleness, int width, int height) {
        List<String> header = new ArrayList<>();
        staleness.ifPresent(warning -> header.add(style.paint(warning, Tone.BAD)));
        header.addAll(fleetText.header(snapshot));
        header.add("");

        // The first line of each view is its heading, which stays in place.
        List<String> content = content(snapshot, width);
        int lineCount = content.size() - 1;
        int pageHeight = Math.max(1, height - header.size() - 2);
        int from = navigation.adjustScroll(lineCount, pageHeight);
        int to = Math.min(lineCount, from + pageHeight);
        List<String> body = new ArrayList<>(content.subList(0, 1));
        body.addAll(content.subList(from + 1, to + 1));
        if (lineCount == 0) {
            body.add(navigation.search().isEmpty() ? Top.NO_CLUSTERS : "Nothing matches the search.");
        }
        boolean hasCursor = navigation.view() == Navigation.View.CLUSTERS && lineCount > 0;
        return new Frame(
                header,
                body,
                navigation.horizontalOffset(),
                hasCursor ? Optional.of(navigation.cursor() - from + 1) : Optional.empty(),
                footer() + (lineCount > pageHeight ? "  [" + (from + 1) + "-" + to + " of " + lineCount + "]" : ""));
    }

    private List<String> content(Snapshot snapshot, int width) {
        return switch (navigation.view()) {
            case CLUSTERS -> fleetText.clusterTable(navigation.listMatching(snapshot.clusters()));
            case CLUSTER ->
                filterBySearch(navigation
                        .findSelected(snapshot.clusters())
                        .map(row -> clusterText.lines(row, snapshot.receivedAt(), width))
                        .orElse(List.of("This cluster is no longer known.", "Press Esc for the list.")));
            case NODES -> filterBySearch(fleetText.nodeTable(snapshot));
            case HELP -> filterBySearch(HELP);
        };
    }

    private List<String> filterBySearch(List<String> lines) {
        String searchText = navigation.search().toLowerCase(Locale.ROOT);
        Predicate<String> matches = line -> Style.spans(line).stream()
                .map(Style.Span::text)
                .collect(Collectors.joining())
                .toLowerCase(Locale.ROOT)
                .contains(searchText);
        return Stream.concat(lines.stream().limit(1), lines.stream().skip(1).filter(matches))
                .toList();
    }

    private String footer() {
        String search = "/" + TerminalText.escapeSingleLine(navigation.search());
        if (navigation.isTyping()) {
            return search + "_  Enter apply  Esc cancel";
        }
        return (navigation.search().isEmpty() ? "" : style.paint(search, Tone.WARNING) + "  ")
                + style.paint(
                        (navigation.view() == Navigation.View.CLUSTERS ? "Enter open" : "Esc back")
                                + "  / search  c clusters  n nodes  ? help  q quit",
                        Tone.INFO);
    }
}
